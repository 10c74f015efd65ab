package dev.incumbent.lab.database;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.hosts.Watchdog;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The processes of a run: the database, three replicas, the exporter and perhaps a cluster. */
final class Deployment implements AutoCloseable {
  private static final boolean ASKS_TO_SHARE = Boolean.getBoolean("sharedRenewals");

  /** With that many shards, each of four replicas shares its renewals by default. */
  static final boolean SHARES_RENEWALS = ASKS_TO_SHARE || Shop.SHARDS >= 32;

  private static final String CLI = "../../apps/cli/target/incumbent.jar";
  private static final int REPLICAS = 3;

  record Replica(ChildProcess process, TcpProxy address) {}

  final Setup setup;
  final Path directory;
  final Database database;
  final Network network;
  final Monitor monitor = new Monitor();
  final List<Replica> replicas = new ArrayList<>();

  private final Watchdog watchdog = new Watchdog();
  private final List<ChildProcess> processes = new ArrayList<>();
  private String coordinator = "datasource";
  private int userVersion = 1;

  Deployment(Setup setup, String name) throws Exception {
    this(setup, name, false);
  }

  /** Disks that can fill up require root. */
  Deployment(Setup setup, String name, boolean disksCanFill) throws Exception {
    this.setup = setup;
    directory = Files.createTempDirectory(Files.createDirectories(Path.of("target")), name + "-");
    Disks disks = new Disks(directory, disksCanFill);
    database = setup.isPostgres() ? new Postgres(disks) : new Mariadb(disks);
    network = new Network(database.primary().port());
  }

  void start() throws Exception {
    database.createUser(user());
    database.replicate();
    if (setup.hasCluster()) {
      startCluster();
    }
    for (int i = 0; i < REPLICAS; i++) {
      launchReplica();
    }
    startExporter();
    for (Replica replica : replicas) {
      awaitStart(replica);
    }
    database.shareTables(user());
  }

  /** One node is enough, because no fault here targets it. */
  private void startCluster() throws IOException {
    String address = "127.0.0.1:" + Ports.free();
    coordinator = "incumbent://" + address;
    cli(
        "server",
        "--bootstrap",
        "--listen=" + address,
        "--peers=" + address,
        "--raft-port=" + Ports.free(),
        "--data=" + directory.resolve("node"));
    Await.until("the cluster is ready", () -> Files.readString(log("server")).contains("ready "));
  }

  private void startExporter() throws IOException {
    String url = database.url(network.newAddress().port());
    url +=
        (url.contains("?") ? "&" : "?")
            + "user="
            + Database.VIEWER
            + "&password="
            + Database.PASSWORD;
    String http = "--http=" + monitor.exporterAddress;
    if (setup.hasCluster()) {
      cli("exporter", http, "--coordinator=" + coordinator, "--url=" + url);
    } else {
      cli("exporter", http, "--coordinator=" + url);
    }
  }

  private void cli(String... arguments) throws IOException {
    java(arguments[0], CLI, "dev.incumbent.cli.Main", arguments);
  }

  Replica launchReplica() throws IOException {
    String name = "replica-" + processes.size();
    TcpProxy address = network.newAddress();
    ChildProcess process =
        java(
            name,
            System.getProperty("java.class.path"),
            Shop.class.getName(),
            "--shop.replica=" + name,
            "--shop.sleep=" + database.sleepFunction(),
            "--spring.datasource.url=" + database.url(address.port()),
            "--spring.datasource.username=" + user(),
            "--spring.datasource.password=" + Database.PASSWORD,
            "--incumbent.coordinator=" + coordinator,
            "--incumbent.shared-renewals=" + (ASKS_TO_SHARE ? "true" : ""),
            "--incumbent.shards." + Shop.GROUP + ".count=" + Shop.SHARDS);
    Replica replica = new Replica(process, address);
    replicas.add(replica);
    return replica;
  }

  /** Only the test's timeout limits this: on a busy machine, a start can take minutes. */
  void awaitStart(Replica replica) throws InterruptedException {
    while (!monitor.hasHealth(replica.process().name())) {
      requireNoExit();
      Thread.sleep(100);
    }
  }

  private ChildProcess java(String name, String classPath, String main, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    if (main.equals(Shop.class.getName())) {
      command.addAll(ThreadLimit.AS_LIMITED_USER);
    }
    command.addAll(javaCommand(classPath));
    command.add(main);
    command.addAll(List.of(arguments));
    var log =
        new PrintStream(
            new FileOutputStream(log(name).toFile(), true), true, StandardCharsets.UTF_8);
    ChildProcess process =
        ChildProcess.start(
            name,
            command,
            Map.of(),
            log(name),
            watchdog,
            line -> {
              log.println(line);
              monitor.accept(name, line);
            });
    var _ = process.onSilence().thenRun(log::close);
    processes.add(process);
    return process;
  }

  /** Starts a small JVM quickly. The list is mutable. */
  static List<String> javaCommand(String classPath) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"));
    command.addAll(List.of("-Xmx192m", "-XX:MetaspaceSize=128m", "-Xmn64m", "-Xverify:none"));
    command.addAll(List.of("-cp", classPath));
    return command;
  }

  private Path log(String process) {
    return directory.resolve(process + ".log");
  }

  private String user() {
    return "shop" + userVersion;
  }

  /** Gives the pools a new user, as Vault does, and returns the old one. */
  String rotateUser() throws SQLException {
    String old = user();
    userVersion++;
    database.createUser(user());
    replicas.forEach(it -> it.process().say("user " + user()));
    return old;
  }

  /** The replica that started this work last. */
  Replica workerOf(String work) {
    String name =
        monitor.started().stream()
            .filter(it -> it.work().equals(work))
            .reduce((_, later) -> later)
            .orElseThrow()
            .replica();
    return replicas.stream()
        .filter(it -> it.process().name().equals(name))
        .findAny()
        .orElse(replicas.getFirst());
  }

  Postgres postgres() {
    return (Postgres) database;
  }

  void failOver() throws Exception {
    database.failOver();
    network.moveTo(database.primary().port());
  }

  /** New connections reach the promoted standby, and open ones stay on the read-only server. */
  void switchOver() throws Exception {
    database.switchOver();
    network.moveTo(database.primary().port());
  }

  /** Promotes the standby, while one replica keeps using the old primary. */
  void split(Replica stranded) throws Exception {
    database.failOver();
    network.moveTo(database.primary().port(), stranded.address());
    network.resetAllBut(stranded.address());
  }

  void endSplit(Replica stranded) throws Exception {
    stranded.address().leadTo(network.link().port());
    postgres().destroyFormerPrimary();
  }

  void requireNoExit() {
    for (ChildProcess process : processes) {
      if (!process.isAlive() && !process.isEndExpected()) {
        throw new AssertionError(process.name() + " has exited; see " + log(process.name()));
      }
    }
  }

  /** Makes each process write its threads' stacks to its log. */
  void dumpThreads() {
    processes.stream().filter(ChildProcess::isAlive).forEach(it -> it.signal("QUIT"));
  }

  @Override
  public void close() {
    processes.forEach(ChildProcess::crash);
    watchdog.close();
    network.close();
    try {
      database.close();
    } catch (Exception e) {
      throw new IllegalStateException("the database did not stop", e);
    }
  }
}
