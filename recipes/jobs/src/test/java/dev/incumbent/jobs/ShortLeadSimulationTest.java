package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.jobs.internal.table.TableSetup;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kills or freezes a replica that is elected just before an instant, and compares the runs with
 * those of replicas that are never elected ahead. The takeover is the slowest one: the successor
 * watches the leader for a whole lease, and then reacts 3 s late.
 */
@Tag("simulation")
class ShortLeadSimulationTest {
  private static final Instant DUE = JobSimulation.START.plusSeconds(30);
  private static final int SEEDS = 4;

  /** The boundary is the shortest tolerated delay, in seconds, that gets a lead. */
  @ParameterizedTest
  @CsvSource({"5, 1, 18", "20, 1, 33", "5, 30, 28"})
  void aFaultInsideTheLeadCostsNoRun(int lease, int latencyMillis, int boundary)
      throws SQLException {
    for (String fault : List.of("kill", "freeze", "short freeze")) {
      assertThat(compare(fault, lease, latencyMillis, boundary - 1)).isZero();
      assertThat(compare(fault, lease, latencyMillis, boundary)).isEqualTo(2 * SEEDS);
    }
  }

  @ParameterizedTest
  @CsvSource({
    ".plus(TAKEOVER_MARGIN), '', 1, 15",
    "load.patience().multipliedBy(TAKEOVER_PATIENCES), Duration.ofSeconds(10), 30, 20",
    "lease.plus(takeover), takeover, 1, 13"
  })
  void detectsAWeakerCondition(
      String sound, String broken, int latencyMillis, int tolerance, @TempDir Path directory)
      throws Exception {
    try (URLClassLoader loader =
        JobSimulationTest.compile("JobDispatcher", sound, broken, directory)) {
      Method defective =
          loader
              .loadClass(getClass().getName())
              .getDeclaredMethod("compare", String.class, int.class, int.class, int.class);
      defective.setAccessible(true);
      for (String fault : List.of("kill", "freeze")) {
        compare(fault, 5, latencyMillis, tolerance);
        assertThatThrownBy(() -> defective.invoke(null, fault, 5, latencyMillis, tolerance))
            .cause()
            .hasMessageContaining("runs with a lead");
      }
    }
  }

  /** Returns how many faults hit an elected replica. Times are in seconds unless named. */
  private static int compare(String fault, int lease, int latencyMillis, int tolerance)
      throws SQLException {
    int hits = 0;
    for (JobDefinition job :
        List.of(job("0," + tolerance), job("0").skipAfter(Duration.ofSeconds(tolerance)))) {
      for (int seed = 1; seed <= SEEDS; seed++) {
        Scenario scenario = new Scenario(job, fault, lease, latencyMillis, seed);
        Outcome with = scenario.run(64);
        Outcome without = scenario.run(0);
        assertThat(without.wasElected()).isFalse();
        assertThat(without.runs()).contains(DUE);
        assertThat(with.runs()).as("runs with a lead in %s", scenario).containsAll(without.runs());
        hits += with.wasElected() ? 1 : 0;
      }
    }
    return hits;
  }

  private static JobDefinition job(String seconds) {
    return JobDefinition.of(JobSimulation.JOB, seconds + " 1-2 * * * *", ZoneOffset.UTC);
  }

  private record Outcome(boolean wasElected, Set<Instant> runs) {}

  private record Scenario(JobDefinition job, String fault, int lease, int latencyMillis, int seed) {
    Outcome run(int maxElectedAhead) throws SQLException {
      try (Connection connection =
          new org.h2.Driver().connect(JobSimulation.URL, new Properties())) {
        JobSimulation world = new JobSimulation(seed, Optional.empty(), connection);
        SimulatedReplica first = start(world, maxElectedAhead).getFirst();
        world.runUntil(DUE.minusMillis(1 + world.random.nextInt(50)));
        boolean wasElected = world.holder.isPresent();
        SimulatedReplica victim = world.holder.orElse(first);
        switch (fault) {
          case "kill" -> victim.stop();
          case "freeze" -> victim.stall(Duration.ofSeconds(50));
          default -> victim.stall(world.seconds(lease + 13));
        }
        world.runUntil(DUE.plusSeconds(120));
        return new Outcome(wasElected, world.succeeded);
      }
    }

    private List<SimulatedReplica> start(JobSimulation world, int maxElectedAhead)
        throws SQLException {
      world.hasRandomFaults = false;
      world.secondaries = 0;
      world.pollInterval = Duration.ofSeconds(1);
      world.lease = Duration.ofSeconds(lease);
      world.roundTrip = () -> Duration.ofMillis(latencyMillis);
      world.maxElectedAhead = maxElectedAhead;
      world.observesExpiry = true;
      world.standbyDelay = () -> world.lease.plusSeconds(3);
      new TableSetup(world.table, JobTable.NAME, List.of(world.table.ddl()), "")
          .createIfMissing(world.connection, true);
      world.invariants.deploying(job, world.time);
      List<SimulatedReplica> replicas = new ArrayList<>();
      for (int slot = 0; slot < 2 + seed % 2; slot++) {
        replicas.add(new SimulatedReplica(world, slot, job));
      }
      return replicas;
    }
  }
}
