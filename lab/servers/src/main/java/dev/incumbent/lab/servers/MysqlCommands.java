package dev.incumbent.lab.servers;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the commands of a MariaDB or MySQL server on loopback. They ignore the machine's option
 * files. Each method returns a new, mutable list.
 *
 * @param program the path of {@code mariadbd} or {@code mysqld}
 * @param data the data directory
 */
public record MysqlCommands(Path program, Path data) {
  public boolean isMariadb() {
    return program.endsWith("mariadbd");
  }

  /** Returns the command that initializes the data directory. */
  public List<String> initialize() {
    return isMariadb()
        ? command(
            "mariadb-install-db", "--auth-root-authentication-method=normal", "--skip-test-db")
        : command(program.toString(), "--initialize-insecure");
  }

  /** Returns the server's command. */
  public List<String> server(int port) {
    // The socket's path is relative to the data directory, because its length is limited.
    return command(
        program.toString(), "--port=" + port, "--bind-address=127.0.0.1", "--socket=socket");
  }

  private List<String> command(String executable, String... options) {
    // --no-defaults is only recognized as the first option.
    List<String> command = new ArrayList<>(List.of(executable, "--no-defaults"));
    command.addAll(List.of("--datadir=" + data, "--user=" + System.getProperty("user.name")));
    command.addAll(List.of(options));
    return command;
  }
}
