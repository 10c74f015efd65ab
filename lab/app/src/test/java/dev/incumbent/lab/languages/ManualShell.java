package dev.incumbent.lab.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.Main;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the manual's commands, with a PostgreSQL and ports of their own. */
final class ManualShell {
  final int webPort = Ports.free();
  private final int agentPort = Ports.free();
  private final PostgresServer postgres = PostgresServer.begin();
  private final String url = postgres.url().replace("/postgres?", "/shop?");
  private final Path project;
  private final ChildProcesses children;
  private String agentCommand;
  private ChildProcess agent;

  ManualShell(Path project) throws Exception {
    this.project = project;
    children = new ChildProcesses(project);
    Path bin = Files.createDirectory(project.resolve("bin"));
    Files.createSymbolicLink(bin.resolve("python3"), ServerProgram.PYTHON.path());
    Files.writeString(
        bin.resolve("incumbent"),
        """
        #!/bin/sh
        case "$1 $2" in
          agent*) set -- "$@" --timeout=60s --ttl=60s --http=127.0.0.1:%d ;;
          'fence create') set -- "$@" --timeout=60s ;;
        esac
        exec '%s/bin/java' --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED \
          -Xmx128m -XX:TieredStopAtLevel=1 -cp '%s' %s "$@"
        """
            .formatted(
                agentPort,
                System.getProperty("java.home"),
                System.getProperty("java.class.path"),
                Main.class.getName()));
    assertThat(bin.resolve("incumbent").toFile().setExecutable(true)).isTrue();
    Files.writeString(
        project.resolve("variables"),
        """
        export PATH="$PWD/.venv/bin:$PWD/bin:%s:$PATH" INCUMBENT_AGENT=http://127.0.0.1:%d
        export USER=postgres PGUSER=postgres PGHOST=127.0.0.1 PGPORT=%d
        unset PGSSLMODE INCUMBENT_ALLOW_ALL_USERS
        """
            .formatted(ServerProgram.INITDB.path().getParent(), agentPort, postgres.port()));
  }

  /** Returns the first code block after that heading whose language matches the pattern. */
  static String block(String page, String heading, String language) throws IOException {
    Matcher block =
        Pattern.compile("(?si)\n## %s.*?```%s\n(.*?)```".formatted(heading, language))
            .matcher(Files.readString(Path.of("../..", page)));
    assertThat(block.find()).as("%s in %s", heading, page).isTrue();
    return block.group(1);
  }

  /** Runs a block up to and including its agent, and returns the command that follows. */
  String setUp(String block) throws Exception {
    String script = block.replace("//localhost/", "//127.0.0.1:" + postgres.port() + "/");
    Matcher parts = Pattern.compile("(?s)(.*)(incumbent agent .*) &\n(.*)").matcher(script);
    assertThat(parts.matches()).isTrue();
    ClientPrograms.run(
        project, "sh", "-aec", ". ./variables\n" + parts.group(1) + "export -p >variables");
    agentCommand = parts.group(2);
    agent = start(agentCommand);
    return parts.group(3).strip().replace("8000", String.valueOf(webPort));
  }

  ChildProcess start(String command) {
    String script = "cd \"$0\"; . ./variables; exec " + command;
    return children.start(List.of("sh", "-ec", script, project.toString()), "shell", _ -> {});
  }

  void restartAgent() {
    terminate(agent);
    agent = start(agentCommand);
  }

  int terminate(ChildProcess child) {
    child.signal("TERM");
    await("an exit after SIGTERM", () -> !child.isAlive());
    return child.exitCode();
  }

  CommandLineRun incumbent(String command) {
    return CommandLineRun.at(url, command.split(" "));
  }

  /** Returns the first column of the statement's result, if it has one. */
  List<String> sql(String statement) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement sql = connection.createStatement()) {
      List<String> values = new ArrayList<>();
      boolean hasRows = sql.execute(statement);
      while (hasRows && sql.getResultSet().next()) {
        values.add(sql.getResultSet().getString(1));
      }
      return values;
    }
  }

  void await(String what, Await.Condition condition) {
    Await.until(() -> what + ":\n" + contentOf(children.log("shell").toFile()), condition);
  }

  void stop() throws Exception {
    children.close();
    postgres.stop();
    // The commands keep the real home directory, for the caches of Go and npm.
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    Files.deleteIfExists(Path.of(home, ".incumbent", "agent-" + agentPort + ".token"));
  }
}
