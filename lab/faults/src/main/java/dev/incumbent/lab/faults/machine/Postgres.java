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
 * Runs the installed PostgreSQL server, on a lab host or wherever the caller starts its command.
 * PostgreSQL refuses to run as root, so root runs it as {@code nobody}, with shared memory that is
 * freed when its processes exit.
 */
public final class Postgres {
  private static final int PORT = 5432;
  private static final String DATA = "data";

  /** The superuser, which has no password. */
  public static final String USER = "postgres";

  /** Finds the newest Debian installation, or else the one on the {@code PATH}. */
  private static final String FIND =
      "{ ls -d /usr/lib/postgresql/*/bin/initdb | sort -Vr; command -v initdb; } 2>/dev/null"
          + " | head -n 1";

  private Postgres() {}

  /** Returns what is missing and how to install it; empty if PostgreSQL is installed. */
  public static Optional<String> missing() {
    return programs().isPresent()
        ? Optional.empty()
        : Optional.of("no PostgreSQL is there; on Debian: apt-get install postgresql");
  }

  private static Optional<Path> programs() {
    Shell.Output output = Shell.ask(List.of("sh", "-c", FIND));
    return Optional.of(output.text())
        .filter(path -> !path.isEmpty())
        .flatMap(path -> Optional.ofNullable(Path.of(path).getParent()));
  }

  /** Initializes a data directory, starts a server on the host, and returns its JDBC URL. */
  public static String start(Host host) {
    Path directory = host.registry().folder().resolve("postgres");
    List<String> command = new ArrayList<>(make(directory));
    command.addAll(listeningOn(host.address(), PORT));
    trustLabSubnet(directory.resolve(DATA), host);
    Path log = host.registry().folder().resolve(host.name() + ".log");
    ChildProcess unused = host.start(command, Map.of(), log, line -> {});
    return url(host.address(), PORT);
  }

  /**
   * Initializes a data directory below {@code directory}, which must not exist yet.
   *
   * @return the server's command, without the arguments from {@link #listeningOn}
   */
  public static List<String> make(Path directory) {
    Directories.create(directory);
    Path programs = programs().orElseThrow();
    Path data = directory.resolve(DATA);
    List<String> runAs = System.getProperty("user.name").equals("root") ? asNobody() : List.of();
    List<String> init = new ArrayList<>(runAs);
    init.addAll(List.of(programs.resolve("initdb").toString(), "-D", data.toString()));
    init.addAll(List.of("-U", USER, "-A", "trust", "-E", "UTF8", "--no-locale", "-N"));
    Shell.run(init);
    List<String> server = new ArrayList<>();
    if (!runAs.isEmpty()) {
      server.addAll(List.of("unshare", "--ipc"));
    }
    server.addAll(runAs);
    server.addAll(List.of(programs.resolve("postgres").toString(), "-D", data.toString()));
    server.addAll(List.of("-k", "", "-c", "dynamic_shared_memory_type=mmap"));
    return server;
  }

  /** Returns the server arguments that set its address. */
  public static List<String> listeningOn(String address, int port) {
    return List.of("-h", address, "-p", Integer.toString(port));
  }

  /** Returns the JDBC URL of a server at the given address. */
  public static String url(String address, int port) {
    return "jdbc:postgresql://" + address + ":" + port + "/postgres";
  }

  /** Keeps root's capability to access every directory. */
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

  private static void trustLabSubnet(Path data, Host host) {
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
