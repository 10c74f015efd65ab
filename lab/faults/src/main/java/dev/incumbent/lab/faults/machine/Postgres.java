package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Host;
import dev.incumbent.hosts.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A PostgreSQL server, on a host of its own or wherever its command is run: the system's. Started
 * by root it runs as nobody, because it refuses to run as root, and with shared memory that goes
 * with its processes.
 */
public final class Postgres {
  private static final int PORT = 5432;
  private static final String DATA = "data";

  /** Who may do everything there, without a password. */
  public static final String USER = "postgres";

  /** Debian's newest, or else the one on the path. */
  private static final String FIND =
      "{ ls -d /usr/lib/postgresql/*/bin/initdb | sort -Vr; command -v initdb; } 2>/dev/null"
          + " | head -n 1";

  private Postgres() {}

  /** What is missing and how to get it; empty if there is one. */
  public static Optional<String> missing() {
    return programs().isPresent()
        ? Optional.empty()
        : Optional.of("no PostgreSQL is there; on Debian: apt-get install postgresql");
  }

  private static Optional<Path> programs() {
    Shell.Output answer = Shell.ask(List.of("sh", "-c", FIND));
    return Optional.of(answer.text())
        .filter(path -> !path.isEmpty())
        .flatMap(path -> Optional.ofNullable(Path.of(path).getParent()));
  }

  /** Makes a database cluster and starts a server; returns the URL of its database. */
  public static String start(Host host) {
    Path directory = host.registry().folder().resolve("postgres");
    List<String> command = new ArrayList<>(make(directory));
    command.addAll(listeningOn(host.address(), PORT));
    allow(directory.resolve(DATA), host);
    Path log = host.registry().folder().resolve(host.name() + ".log");
    ChildProcess unused = host.start(command, Map.of(), log, line -> {});
    return url(host.address(), PORT);
  }

  /**
   * Makes a database cluster of its own in a folder that is not there yet.
   *
   * @return the command of a server of it, but for {@link #listeningOn}
   */
  public static List<String> make(Path directory) {
    Folders.make(directory);
    Path programs = programs().orElseThrow();
    Path data = directory.resolve(DATA);
    List<String> as = System.getProperty("user.name").equals("root") ? asNobody() : List.of();
    List<String> init = new ArrayList<>(as);
    init.addAll(List.of(programs.resolve("initdb").toString(), "-D", data.toString()));
    init.addAll(List.of("-U", USER, "-A", "trust", "-E", "UTF8", "--no-locale", "-N"));
    Shell.run(init);
    List<String> server = new ArrayList<>();
    if (!as.isEmpty()) {
      server.addAll(List.of("unshare", "--ipc"));
    }
    server.addAll(as);
    server.addAll(List.of(programs.resolve("postgres").toString(), "-D", data.toString()));
    server.addAll(List.of("-k", "", "-c", "dynamic_shared_memory_type=mmap"));
    return server;
  }

  /** Where a server listens, as the rest of its command. */
  public static List<String> listeningOn(String address, int port) {
    return List.of("-h", address, "-p", Integer.toString(port));
  }

  /** The URL of the database of a server that listens there. */
  public static String url(String address, int port) {
    return "jdbc:postgresql://" + address + ":" + port + "/postgres";
  }

  /** With root's way through folders that others may not enter. */
  private static List<String> asNobody() {
    return List.of(
        "setpriv",
        "--reuid=65534",
        "--regid=65534",
        "--clear-groups",
        "--inh-caps=+dac_override",
        "--ambient-caps=+dac_override",
        "--");
  }

  private static void allow(Path data, Host host) {
    String network = host.address().substring(0, host.address().lastIndexOf('.')) + ".0/24";
    try {
      Files.writeString(
          data.resolve("pg_hba.conf"),
          "host all all " + network + " trust\n",
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
