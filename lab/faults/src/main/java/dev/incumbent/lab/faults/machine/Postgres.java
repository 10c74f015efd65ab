package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Host;
import dev.incumbent.hosts.Shell;
import dev.incumbent.lab.servers.PostgresCommands;
import dev.incumbent.lab.servers.ServerBinaries;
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
 */
public final class Postgres {
  private static final int PORT = 5432;
  private static final String DATA = "data";

  /** The superuser, which has no password. */
  public static final String USER = PostgresCommands.USER;

  private Postgres() {}

  /** Returns what is missing and how to install it; empty if PostgreSQL is installed. */
  public static Optional<String> missing() {
    return installed().isPresent()
        ? Optional.empty()
        : Optional.of("no PostgreSQL is there; on Debian: apt-get install postgresql");
  }

  private static Optional<PostgresCommands> installed() {
    return ServerBinaries.find("initdb").map(PostgresCommands::new);
  }

  /** Initializes a data directory, starts a server on the host, and returns its JDBC URL. */
  public static String start(Host host) {
    Path directory = host.registry().folder().resolve("postgres");
    List<String> command = new ArrayList<>(make(directory));
    command.addAll(listeningOn(host.address(), PORT));
    trustLabSubnet(directory.resolve(DATA), host);
    Path log = host.registry().folder().resolve(host.name() + ".log");
    ChildProcess _ = host.start(command, Map.of(), log, _ -> {});
    return url(host.address(), PORT);
  }

  /**
   * Initializes a data directory below {@code directory}, which must not exist yet.
   *
   * @return the server's command, without the arguments from {@link #listeningOn}
   */
  public static List<String> make(Path directory) {
    Directories.create(directory);
    PostgresCommands commands = installed().orElseThrow();
    Path data = directory.resolve(DATA);
    Shell.run(commands.initialize(data));
    List<String> server = commands.server(data);
    if (PostgresCommands.isRoot()) {
      // In its own IPC namespace, a killed server leaves no shared memory behind.
      server.addAll(0, List.of("unshare", "--ipc"));
    }
    return server;
  }

  /** Returns the server arguments that set its address. */
  public static List<String> listeningOn(String address, int port) {
    return PostgresCommands.listeningOn(address, port);
  }

  /** Returns the JDBC URL of a server at the given address. */
  public static String url(String address, int port) {
    return "jdbc:postgresql://" + address + ":" + port + "/postgres";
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
