package dev.incumbent.lab.bench.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Revocation;
import dev.incumbent.lab.bench.checks.Candidates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the failure detector suspects no candidate on a saturated machine. Three nodes and
 * three idle candidates run as separate processes, at default settings. It is not part of the
 * build, because it is slow and depends on the machine's other load. {@code bench pause} measures
 * how soon a real pause is detected.
 *
 * <pre>
 * mvn -pl lab/app -am test -Dtest=SilenceMeasurement -Dsurefire.failIfNoSpecifiedTests=false \
 * -Dincumbent.measure=SECONDS -Dincumbent.measure.loops=4
 * </pre>
 */
@EnabledIfSystemProperty(named = "incumbent.measure", matches = "\\d+")
final class SilenceMeasurement {
  private static final long SETTLE_MILLIS = 5_000;

  private final List<Process> loops = new ArrayList<>();

  @TempDir Path directory;

  private IncumbentDeployment deployment;

  @BeforeEach
  void start() throws InterruptedException {
    deployment =
        IncumbentDeployment.open(
            directory, List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"), Revocation.ON_SUSPICION);
    Thread.sleep(SETTLE_MILLIS);
  }

  @AfterEach
  void stop() {
    loops.forEach(Process::destroyForcibly);
    deployment.close();
  }

  /** Busy loops overload every processor. */
  @Test
  void suspectsNoCandidateWhileTheMachineIsSaturated() throws InterruptedException, IOException {
    Candidates.Leader before = deployment.candidates().awaitLeader(0);
    for (int i = 0; i < Integer.getInteger("incumbent.measure.loops", 4); i++) {
      loops.add(new ProcessBuilder("/bin/sh", "-c", "while :; do :; done").start());
    }

    Thread.sleep(Duration.ofSeconds(Integer.getInteger("incumbent.measure")).toMillis());

    System.out.println(counters());
    assertThat(deployment.candidates().awaitLeader(0)).as("the leader").isEqualTo(before);
  }

  private List<String> counters() {
    return deployment.coordinator().nodes().stream()
        .flatMap(report -> report.view().stream())
        .map(view ->
            view.role()
                + " silent "
                + view.counters().getOrDefault("suspicions.silent", 0L)
                + " late "
                + view.counters().getOrDefault("wakeups.late", 0L)
                + " acknowledged "
                + view.counters().getOrDefault("renewals.acknowledged", 0L))
        .toList();
  }
}
