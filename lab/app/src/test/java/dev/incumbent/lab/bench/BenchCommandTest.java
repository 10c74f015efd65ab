package dev.incumbent.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.driver.Comparison;
import dev.incumbent.lab.bench.driver.FakeSystem;
import dev.incumbent.lab.bench.driver.TimeEstimate;
import dev.incumbent.lab.bench.peers.EtcdSystem;
import dev.incumbent.lab.bench.peers.PeerSystems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("lab")
class BenchCommandTest {
  @Test
  void rejectsAnUnknownBenchmark() {
    CommandLineRun run = CommandLineRun.of("bench", "start-up");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err())
        .contains(
            "benchmark 'start-up' is rejected; expected handover, crash, writes, writes-64, cycles, cycles-64,"
                + " coordinator-crash, coordinator-pause, coordinator-slow-disk,"
                + " pause, crash-embedded, crash-after-lease, crash-default, pause-default,"
                + " startup, restart,"
                + " fence-cost");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "1001"})
  void rejectsRunsOutOfRange(String runs) {
    CommandLineRun run = CommandLineRun.of("bench", "handover", "--runs=" + runs);

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("--runs '" + runs + "' is rejected; expected 1 to 1000");
  }

  @Test
  void reportsWhichSystemCouldNotBeMeasuredAndWhy() {
    List<ComparedSystem> systems = List.of(new FakeSystem("etcd"));
    try (Comparison comparison = new Comparison(_ -> {})) {
      assertThatThrownBy(() -> comparison.run(Benchmarks.RESTART, systems, 1))
          .isInstanceOfSatisfying(
              CommandFailedException.class,
              failed -> {
                assertThat(failed.exitCode()).isEqualTo(ExitCode.FAILED);
                assertThat(failed.failure().message())
                    .startsWith("etcd could not be measured: nobody was elected. If the machine");
              });
    }
  }

  @Test
  void announcesItsDurationBeforeItStartsASystem() {
    List<String> lines = new ArrayList<>();
    List<ComparedSystem> systems = List.of(new FakeSystem("a"), new FakeSystem("b"));
    try (Comparison comparison = new Comparison(lines::add)) {
      assertThatThrownBy(() -> comparison.run(Benchmarks.WRITES, systems, 40))
          .isInstanceOf(CommandFailedException.class);
    }

    assertThat(lines)
        .containsExactly("on an idle machine, this takes about 4 minutes", "starting a");
  }

  @Test
  void estimateIncludesThePeersLeases() {
    List<ComparedSystem> etcd = List.of(new EtcdSystem(Path.of(""), "etcd", 60, List.of()));
    try (Comparison comparison = new Comparison(_ -> {})) {
      assertThat(TimeEstimate.text(comparison.estimateMillis(Benchmarks.CRASH, etcd, 15)))
          .isEqualTo("on an idle machine, this takes about 19 minutes");
      assertThat(TimeEstimate.text(comparison.estimateMillis(Benchmarks.HANDOVER, etcd, 100)))
          .isEqualTo("on an idle machine, this takes about 40 seconds");
    }
  }

  @Test
  void rejectsACrashInAStoreWithoutFastFailover() {
    CommandLineRun run = CommandLineRun.of("bench", "crash", "--coordinator", "mem:bench");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("needs PostgreSQL");
  }

  @Test
  void reportsADatabaseThatIsUnreachableWithoutItsPassword() {
    String url = "jdbc:postgresql://127.0.0.1:1/db?password=not-to-be-shown";
    CommandLineRun run = CommandLineRun.of("bench", "crash", "--coordinator", url);

    assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.err()).contains("refused").doesNotContain("not-to-be-shown");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shards --count 0 | allowed 1 to 16384
          shards --ttl 2h | is out of range: allowed 1s to 1m
          shards --fast-failover | requires a database
          shards --postgresql --coordinator jdbc:postgresql:x | Leave out --coordinator
          shards --coordinator mem:bench | needs PostgreSQL
          shards --latency 30ms | only for 'bench jobs-burst'
          jobs --lateness --against db-scheduler | allowed shedlock, none
          jobs --lateness --duration 20s | allowed 1m to 1h
          crash --lateness | only for 'bench jobs'
          jobs-burst --count 10001 | allowed 1 to 10000
          jobs-burst --latency 2s | is out of range
          jobs-burst --ttl 5s | only for 'bench shards'
          jobs-burst --runs 0 | expected 1 to 50
          jobs-burst --against shedlock | allowed db-scheduler, none
          jobs-burst --against missing.jar | or the jar of another version
          jobs-burst --mariadb --against db-scheduler | allowed none
          shards --mariadb | only for 'bench jobs-burst'
          jobs-burst | db-scheduler is not built
          queue | db-scheduler is not built
          queue --against shedlock | allowed db-scheduler, none
          queue --rows 200,5 | allowed 10 to 100000
          queue --count 5 | only for 'bench jobs-burst'
          jobs --cases kill | only for 'bench queue'
          locks --runs 0 | expected 1 to 50
          locks --against etcd | allowed jdbc-lock-registry, curator, none or
          locks --latency 1s | is out of range
          locks --warm-up 1h | is out of range
          locks --count 3 | only for 'bench jobs-burst' and 'bench shards'
          crash --warm-up 1s | only for 'bench locks'
          writes --warm-up 1h | is out of range
          locks --as-shipped | only for writes, cycles and renewals
          writes --against missing.jar | cannot use 'missing.jar'
          writes --against old=pom.xml | cannot use 'pom.xml'
          writes --against=-XX:TieredStopAtLevel=4 | has no name
          crash --against a=tls,a=-Xmn8m | the same name
          startup --against a=tls | is not for this benchmark
          writes --postgresql | only for 'bench shards' and 'bench locks'
          writes --recovery | only for 'bench locks'
          locks --recovery --latency 1ms | has a fixed warm-up and latency
          writes --one-thread | only for 'bench locks'
          locks --recovery --one-thread | exclude each other
          locks --tls | is not for 'bench locks'
          locks | jdbc-lock-registry is not built
          regions --duration 30s | expected 1m to 1h
          regions --runs 21 | expected 1 to 20
          regions --against zookeeper | always runs beside etcd
          jobs --count 5 | are only for
          handover --limit 5s | are only for
          """)
  void rejectsAnInvalidOrUnrelatedOption(String arguments, String message) {
    CommandLineRun run = CommandLineRun.of(("bench " + arguments).split(" ", -1));

    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains(message);
  }

  @Test
  void namesEveryBenchmarkInItsHelp() {
    CommandLineRun run = CommandLineRun.of("bench", "--help");

    assertThat(run.out().replaceAll("\\s+", " "))
        .contains("The benchmark: " + Benchmarks.nameList() + ".");
  }

  @Test
  void rejectsAnUnknownPeer() {
    CommandLineRun run = CommandLineRun.of("bench", "handover", "--against", "zookeeper,consul");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains("--against 'consul' is rejected; expected etcd, zookeeper");
  }

  @Test
  void rejectsAPeerThatLacksTheOperation() {
    CommandLineRun run = CommandLineRun.of("bench", "renewals", "--against", "etcd,zookeeper");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err())
        .contains("--against 'zookeeper' is refused: nobody can ask its clients for renewals")
        .contains("allowed etcd");
  }

  @Test
  void rejectsPeersWithoutTheirClients() {
    CommandLineRun run = CommandLineRun.of("bench", "handover", "--against", "zookeeper");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err())
        .contains("--against 'zookeeper' is refused", "allowed in a checkout, by ./incumbent");
  }

  @Test
  void rejectsPeersForAnIncumbentOnlyBenchmark() {
    CommandLineRun run = CommandLineRun.of("bench", "crash-embedded", "--against", "etcd");

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err())
        .contains("--against 'etcd' is refused: crash-embedded is measured of ours alone");
  }

  @Test
  void namesThePackageToInstallIfEtcdIsMissing(@TempDir Path directory) throws IOException {
    Path jar = Files.createFile(directory.resolve("benchmarks.jar"));

    assertThatThrownBy(() ->
            PeerSystems.require(
                Benchmarks.HANDOVER, List.of("etcd"), Map.of("PATH", directory.toString()), jar))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("apt-get install etcd-server");
  }

  @Test
  void ignoresDuplicatePeers(@TempDir Path directory) throws IOException {
    Path jar = Files.createFile(directory.resolve("benchmarks.jar"));
    Path etcd = Files.createFile(directory.resolve("etcd"));
    assertThat(etcd.toFile().setExecutable(true)).isTrue();

    assertThat(
            PeerSystems.require(
                Benchmarks.HANDOVER,
                List.of("zookeeper", "etcd", "etcd"),
                Map.of("PATH", "/none:" + directory),
                jar))
        .extracting(ComparedSystem::name)
        .containsExactly("zookeeper", "etcd");
  }

  @Test
  void addsTunedPeersIfFailureDetectionMatters(@TempDir Path directory) throws IOException {
    Path jar = Files.createFile(directory.resolve("benchmarks.jar"));

    assertThat(PeerSystems.require(Benchmarks.CRASH, List.of("zookeeper"), Map.of(), jar))
        .extracting(system -> system.name() + ": " + system.settings().get("session"))
        .containsExactly("zookeeper: 60000 ms asked for", "zookeeper-best: 400 ms asked for");
  }
}
