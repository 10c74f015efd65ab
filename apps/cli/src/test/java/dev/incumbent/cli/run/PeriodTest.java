package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code run --every}, started by several hosts as their schedulers do, over one SQLite file. */
@Tag("cli")
@Timeout(240)
@Tag("long")
@ExtendWith(ClassArchive.class)
class PeriodTest {
  private static final String JOB = "echo $INCUMBENT_CANDIDATE >> runs; ";

  @TempDir Path directory;
  private final List<RunProcess> started = new ArrayList<>();
  private String uri = "";

  @BeforeEach
  void name() {
    uri = "jdbc:sqlite:" + directory.resolve("elections.db");
  }

  @AfterEach
  void end() {
    started.forEach(RunProcess::close);
  }

  @Test
  void oneCandidateRunsAndEachOtherPrintsOneLine() throws Exception {
    String job = JOB + "until [ -e go ]; do sleep 0.1; done";
    RunProcess first = start("first", job, "--every", "1h");
    RunProcess.awaitIn(directory.resolve("runs"), "first");
    RunProcess waits = start("waits", job, "--every", "1h");
    waits.awaitSaid("waiting for 'backup': 'first' leads with token 1");
    Files.createFile(directory.resolve("go"));
    assertThat(first.exitCode()).as(first.text()).isZero();
    assertThat(waits.exitCode()).as(waits.text()).isZero();
    RunProcess late = start("late", job, "--every", "1h");
    assertThat(late.exitCode()).as(late.text()).isZero();

    assertThat(said(waits)).hasSize(1);
    assertThat(said(late))
        .singleElement()
        .asString()
        .contains("with token 1", "the next run is due");
    assertThat(Files.readString(directory.resolve("runs"))).isEqualTo("first\n");
    assertThat(CommandLineRun.at(uri, "show", "backup").out()).contains("completed with token 1");
  }

  @Test
  void aRunThatFailedDoesNotCount() throws Exception {
    assertThat(start("first", JOB + "exit 3", "--every", "1h").exitCode()).isEqualTo(3);
    assertThat(start("second", JOB, "--every", "1h").exitCode()).isZero();
    assertThat(start("third", JOB, "--every", "1h").exitCode()).isZero();

    assertThat(Files.readString(directory.resolve("runs"))).isEqualTo("first\nsecond\n");
  }

  @ParameterizedTest
  @CsvSource({"run, true", "skip, false"})
  void aRunWhoseHostDiedIsRepeatedOrSkippedAsConfigured(String word, boolean again)
      throws Exception {
    RunProcess dies = start("first", JOB + "sleep 600", "--every", "1h", "--ttl", "5s");
    RunProcess.awaitIn(directory.resolve("runs"), "first");
    dies.close();

    RunProcess next = start("second", JOB, "--every", "1h", "--on-unknown", word);

    assertThat(next.exitCode()).as(next.text()).isZero();
    assertThat(Files.readString(directory.resolve("runs")))
        .isEqualTo(again ? "first\nsecond\n" : "first\n");
    assertThat(next.text()).contains("was cut short (expired)");
  }

  @Test
  void aPreferredCandidateReportsHowLongItWaitsAndWhy() throws Exception {
    String job = JOB + "until [ -e go ]; do sleep 0.1; done";
    RunProcess first = start("first", job, "--once");
    RunProcess.awaitIn(directory.resolve("runs"), "first");
    RunProcess second = start("second", job, "--once", "--priority=3", "--prefer-after=5s");
    second.awaitSaid(
        "priority below 3 after 5m: it must have campaigned for 5s (--prefer-after), and have seen"
            + " that leader for 5m (--prefer-interval)");
    Files.createFile(directory.resolve("go"));

    assertThat(List.of(first.exitCode(), second.exitCode())).containsExactly(0, 0);
  }

  @Test
  void onceWorksWithoutAKeyValueStore() throws Exception {
    String job = JOB + "until [ -e go ]; do sleep 0.1; done";
    RunProcess first = start("first", job, "--once");
    RunProcess.awaitIn(directory.resolve("runs"), "first");
    RunProcess second = start("second", job, "--once");
    second.awaitSaid("waiting for 'backup'");
    Files.createFile(directory.resolve("go"));

    assertThat(List.of(first.exitCode(), second.exitCode())).containsExactly(0, 0);
    assertThat(Files.readString(directory.resolve("runs"))).isEqualTo("first\n");
    assertThat(start("third", job, "--once").exitCode()).isZero();
    assertThat(Files.readString(directory.resolve("runs"))).isEqualTo("first\nthird\n");
  }

  @Test
  void refusesAPeriodThatMeansNothing() {
    assertRefused("--every", "10ms");
    assertRefused("--on-unknown", "skip");
  }

  private void assertRefused(String... options) {
    List<String> line = new ArrayList<>(List.of("run", "backup"));
    line.addAll(List.of(options));
    line.addAll(List.of("--", "true"));
    CommandLineRun run = CommandLineRun.at(uri, line.toArray(String[]::new));
    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).containsAnyOf("allowed", "expected");
  }

  private RunProcess start(String host, String script, String... options) throws IOException {
    List<String> line =
        new ArrayList<>(List.of("--coordinator", uri, "run", "backup", "--as", host));
    line.addAll(List.of(options));
    line.addAll(List.of("--", "sh", "-c", "cd " + directory + "; " + script));
    RunProcess process =
        RunProcess.start(directory.resolve(host + ".said"), line.toArray(String[]::new));
    started.add(process);
    return process;
  }

  /** What Incumbent itself said. */
  private static List<String> said(RunProcess process) throws IOException {
    return process.text().lines().filter(line -> line.startsWith("incumbent: ")).toList();
  }
}
