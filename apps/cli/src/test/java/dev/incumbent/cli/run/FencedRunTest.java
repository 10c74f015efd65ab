package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code run --fence} with a file fence, and the commands that its script calls. */
@Tag("cli")
@Timeout(240)
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(ClassArchive.class)
final class FencedRunTest {
  private static final String EVERY_SECOND = "--cron *~*~*~*~*~*";
  private static final String SERVICE = "env; echo STARTED; exec sleep 600";

  @TempDir Path directory;
  private FencedRuns runs;
  private String url;
  private String fence;

  @BeforeEach
  void locate() {
    runs = new FencedRuns(directory);
    url = "file://" + directory.resolve("out");
    fence = " --fence " + url;
  }

  @AfterEach
  void end() {
    runs.close();
  }

  private void create() {
    runs.succeed("fence create --election job --url " + url);
  }

  private static CommandLineRun pipe(Map<String, String> environment, String content) {
    return CommandLineRun.with(environment, content, "fence", "put", "report", "-");
  }

  private static CommandLineRun check(Map<String, String> environment) {
    return CommandLineRun.with(environment, "", "check", "--json", "--timeout", "60s");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--once", "--every 1d --force", EVERY_SECOND})
  void claimsInEveryModeAndRejectsTheEarlierScript(String mode) throws Exception {
    create();
    Map<String, String> first = runs.lead(fence);
    assertThat(pipe(first, "first").exitCode()).isZero();

    RunProcess second = runs.start(mode + fence, "true");
    second.awaitSaid("the command exited with 0");

    CommandLineRun stale = pipe(first, "stale");
    assertThat(stale.exitCode()).isEqualTo(ExitCode.NO);
    assertThat(stale.err()).contains("stale");
    assertThat(directory.resolve("out/report")).hasContent("first");
  }

  @Test
  void claimsEachFenceAndKeepsTheLease() throws Exception {
    create();
    String other = "file://" + directory.resolve("other/out");
    runs.succeed("fence create --election job --url " + other);
    assertThat(runs.command("run job" + fence + " --fence " + other + " -- true").err())
        .contains("two fences are named 'file:out'", "#name=");

    RunProcess run = runs.start(fence + " --fence " + other + "#name=other", SERVICE);
    run.awaitSaid("STARTED");
    Map<String, String> environment = FencedRuns.variables(run);
    for (String each : new String[] {url, other}) {
      assertThat(runs.command("fence show --url " + each).out())
          .contains(environment.get("INCUMBENT_GRANT"), environment.get("INCUMBENT_CLUSTER"));
    }
    assertThat(runs.command("show job --json").out()).contains("after-lease");
    assertThat(pipe(environment, "x").err()).contains("--url is missing");
  }

  @Test
  void reportsAFenceThatIsMissingOrAnotherElections() {
    CommandLineRun missing = runs.command("run job --every 1d" + fence + " -- true");
    assertThat(missing.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(missing.err()).contains("'job' was not run", "incumbent fence create");

    runs.succeed("fence create --election other --url " + url);
    CommandLineRun foreign = runs.command("run job" + fence + " -- true");
    assertThat(foreign.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(foreign.err()).contains("belongs to the election 'other'", "fence move");
  }

  @Test
  void createNamesTheCauseIfTheCoordinatorIsUnreachable() {
    String address = "127.0.0.1:" + Ports.free(1).getFirst();
    String create = "fence create --timeout 2s --election job --url " + url;
    CommandLineRun run = CommandLineRun.at("incumbent://" + address, create.split(" "));
    assertThat(run.exitCode()).isEqualTo(3);
    assertThat(run.err()).contains("cluster id", address, "--timeout", "--cluster");
    assertThat(directory.resolve("out")).doesNotExist();
  }

  @Test
  void aRejectedClaimEndsTheJobAndIsNeitherARunNorAnAttempt() throws Exception {
    runs.succeed("fence create --election job --cluster elsewhere --url " + url);
    String job = "-q --every 1d --max-attempts 1 --on-unknown skip" + fence;
    RunProcess rejected = runs.start(job, "echo RAN");
    assertThat(rejected.exitCode()).as(rejected.text()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(rejected.text()).contains("was not run", "fence move").doesNotContain("RAN");

    runs.succeed("fence move --to-election job --floor 100 --url " + url);
    assertThat(Long.parseLong(runs.lead(job).get("INCUMBENT_TOKEN"))).isGreaterThan(100);
  }

  @Test
  void aRunningCronJobOutlivesTheLossOfItsFence() throws Exception {
    create();
    Path ran = directory.resolve("ran");
    RunProcess run = runs.start(EVERY_SECOND + fence, "echo RAN >" + ran);
    RunProcess.awaitIn(ran, "RAN");
    Path head = directory.resolve("out/.incumbent/fence");
    Path away = Files.move(head, directory.resolve("away"));
    run.awaitSaid("'job' was not run");
    Files.delete(ran);
    Files.move(away, head);
    RunProcess.awaitIn(ran, "RAN");
  }

  @Test
  void aJobWithoutTheFenceOfACrashedLeaderRunsAfterRetiringIt() throws Exception {
    create();
    String second = "file://" + directory.resolve("second");
    runs.succeed("fence create --election job --url " + second);
    RunProcess newer = runs.start("--ttl 8s --grace 500ms --fence " + second + fence, SERVICE);
    newer.awaitSaid("STARTED");
    Map<String, String> environment = FencedRuns.variables(newer);
    assertThat(check(environment).out()).contains("\"current\":true");
    newer.close();
    Await.until("the lease has run out", () -> check(environment).out().contains("\"expired\""));
    assertThat(check(environment).exitCode()).isEqualTo(ExitCode.NO);

    RunProcess older = runs.start("--every 1d", "echo RAN");
    assertThat(older.exitCode()).as(older.text()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(older.text())
        .contains("'file:out'", "'file:second'", "incumbent fence retire")
        .doesNotContain("RAN");

    runs.succeed("fence retire job file:out");
    runs.succeed("fence retire job file:second");
    assertThat(runs.lead("--every 1d")).containsKey("INCUMBENT_TOKEN");
    assertThat(pipe(runs.lead(fence), "rolled forward").exitCode()).isZero();
  }

  @Test
  void putWritesNothingUnlessItsSourceIsComplete() throws Exception {
    create();
    Map<String, String> environment = runs.lead(fence);
    Path report = directory.resolve("out/report");
    Path source = Files.writeString(directory.resolve("source"), "from a file");
    assertThat(put(environment, source.toString(), "--json").out()).contains("\"name\":\"report\"");
    assertThat(report).hasContent("from a file");

    CommandLineRun half = put(environment, "--", "sh", "-c", "seq 100000; exit 4");
    assertThat(half.exitCode()).isEqualTo(ExitCode.CONTENT_FAILED);
    assertThat(half.err()).contains("'report' was not written: 'sh' exited with 4");
    assertThat(put(environment, "--", "no-such-program").exitCode())
        .isEqualTo(ExitCode.CONTENT_FAILED);
    assertThat(put(environment, "no-such", "file").exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(put(environment, "--url", url, "no-such-file").err()).contains("not a readable");
    assertThat(put(environment).exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(put(environment, "-", "--url", runs.coordinator()).err()).contains("hold files");
    assertThat(report).hasContent("from a file");

    Files.createDirectory(directory.resolve("out/taken"));
    assertThat(CommandLineRun.with(environment, "x", "fence", "put", "taken", "-").err())
        .contains("'taken' was not written")
        .doesNotContain("Exception", "staging");

    CommandLineRun whole = put(environment, "--", "head", "-c", "3000000", "/dev/zero");
    assertThat(whole).isEqualTo(new CommandLineRun(0, "", ""));
    assertThat(report).hasSize(3_000_000);
  }

  @Test
  void putRejectsAnEmptyPipeAndStoresAnEmptyFileOnPurpose() throws Exception {
    create();
    Map<String, String> environment = runs.lead(fence);
    Path report = directory.resolve("out/report");
    assertThat(put(environment, "--", "echo", "good").exitCode()).isZero();
    String pipe = directory.resolve("pipe").toString();
    assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
    Process producer = new ProcessBuilder("sh", "-c", "false >" + pipe).start();

    try {
      for (String source : new String[] {"-", pipe}) {
        CommandLineRun empty = put(environment, source);
        assertThat(empty.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
        assertThat(empty.err()).contains("is empty", "incumbent fence put report /dev/null");
        assertThat(report).hasContent("good");
      }
    } finally {
      producer.destroy();
    }

    assertThat(put(environment, "/dev/null").exitCode()).isZero();
    assertThat(report).isEmptyFile();
  }

  private static CommandLineRun put(Map<String, String> environment, String... arguments) {
    String[] all =
        Stream.concat(Stream.of("fence", "put", "report"), Stream.of(arguments))
            .toArray(String[]::new);
    return CommandLineRun.with(environment, "", all);
  }
}
