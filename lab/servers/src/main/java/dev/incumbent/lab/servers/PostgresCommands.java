package dev.incumbent.lab.servers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the commands of one PostgreSQL installation. Each method returns a new, mutable list.
 *
 * @param initdb the path of {@code initdb}; the other programs are in the same directory
 */
public record PostgresCommands(Path initdb) {
  /** The superuser, which has no password. */
  public static final String USER = "postgres";

  /** Returns the command that initializes a data directory. */
  public List<String> initialize(Path data) {
    return program(
        "initdb",
        "--pgdata=" + data,
        "--username=" + USER,
        "--auth=trust",
        "--encoding=UTF8",
        "--no-locale",
        "--no-sync");
  }

  /**
   * Returns the server's command, without the arguments from {@link #listeningOn}. The server has
   * no Unix socket, and keeps its dynamic shared memory in the data directory, so that neither
   * needs cleaning up.
   */
  public List<String> server(Path data) {
    return program(
        "postgres", "-D", data.toString(), "-k", "", "-c", "dynamic_shared_memory_type=mmap");
  }

  /** Returns the server arguments that set its address. */
  public static List<String> listeningOn(String address, int port) {
    return new ArrayList<>(List.of("-h", address, "-p", Integer.toString(port)));
  }

  /**
   * Returns the command for any PostgreSQL program. PostgreSQL refuses to run as root, so root runs
   * it as {@code nobody}, with the capability to access every directory.
   */
  public List<String> program(String name, String... arguments) {
    List<String> command = new ArrayList<>();
    if (isRoot()) {
      command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
      command.addAll(List.of("--inh-caps=+dac_override", "--ambient-caps=+dac_override"));
    }
    command.add(initdb.resolveSibling(name).toString());
    command.addAll(List.of(arguments));
    return command;
  }

  /** Whether this process runs as root. */
  public static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }
}
