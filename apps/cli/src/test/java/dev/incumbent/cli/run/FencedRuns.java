package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.CommandLineRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Processes of {@code run} in the election "job" of a SQLite file, which end with this object. */
final class FencedRuns implements AutoCloseable {
  private final Path directory;
  private final List<RunProcess> started = new ArrayList<>();

  FencedRuns(Path directory) {
    this.directory = directory;
  }

  String coordinator() {
    return "jdbc:sqlite:" + directory.resolve("elections.db");
  }

  /** Runs a command in this JVM. Its words are separated by spaces. */
  CommandLineRun command(String words) {
    return CommandLineRun.at(coordinator(), words.split(" "));
  }

  void succeed(String words) {
    CommandLineRun run = command(words);
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  /** Starts {@code run}. A ~ in the options stands for a space within one argument. */
  RunProcess start(String options, String script) throws IOException {
    String run = "run job --coordinator " + coordinator() + " " + options;
    String[] arguments =
        Stream.concat(
                Stream.of(run.split(" +")).map(it -> it.replace('~', ' ')),
                Stream.of("--", "sh", "-c", script))
            .toArray(String[]::new);
    started.add(RunProcess.start(directory.resolve("run-" + started.size()), arguments));
    return started.getLast();
  }

  /** Leads once, and returns the command's INCUMBENT_ variables. */
  Map<String, String> lead(String options) throws Exception {
    RunProcess run = start(options, "env");
    assertThat(run.exitCode()).as(run.text()).isZero();
    return variables(run);
  }

  static Map<String, String> variables(RunProcess run) throws IOException {
    return Files.readAllLines(run.said()).stream()
        .filter(line -> line.startsWith("INCUMBENT_"))
        .map(line -> line.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  @Override
  public void close() {
    started.forEach(RunProcess::close);
  }
}
