package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.database.Plan.Step;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The seeded run. It takes these properties:
 *
 * <ul>
 *   <li>{@code seed} chooses the order, targets, lengths and combinations of the faults. Default:
 *       0.
 *   <li>{@code setup} is {@code POSTGRESQL}, {@code POSTGRESQL_AND_CLUSTER}, {@code MARIADB} or
 *       {@code MARIADB_AND_CLUSTER}. Default: the seed modulo 4.
 *   <li>{@code faults} names steps to run instead, with their seconds, such as {@code
 *       BLACK_HOLE:5,PAUSED_REPLICA+CRASH:20}.
 *   <li>{@code sharedRenewals=true} shares renewals from the first idle leadership. Without a
 *       cluster, each step then waits for a quiescent record.
 *   <li>{@code shards} is the number of shards. Default: 3. From 32, the replicas share their
 *       renewals by default, and each step waits in the same way.
 * </ul>
 *
 * <p>To see it fail, empty {@code FailoverWatch.add} and inject {@code BLACK_HOLE:5}, or reduce
 * {@code StoreDialect.needsNewConnection} to {@code isReadOnly} and inject {@code ROTATED_USER:10}.
 *
 * <p>The logs of all processes, including each database server, and every second's reports stay in
 * {@code lab/database/target}.
 */
@Tag("long")
class DatabaseFaultsTest {
  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void workResumesAfterEveryFault() throws Exception {
    long seed = Long.parseLong(System.getProperty("seed", "0"));
    Setup setup =
        property("setup")
            .map(Setup::valueOf)
            .orElse(Setup.values()[Math.floorMod(seed, Setup.values().length)]);
    // Random alone starts similarly for similar seeds.
    Random random = new Random(new SplittableRandom(seed).nextLong());
    List<Step> steps = property("faults").map(Plan::parse).orElseGet(() -> Plan.of(setup, random));
    assertThat(steps)
        .flatMap(Step::faults)
        .allMatch(it -> it.appliesTo(setup), "applies to " + setup);

    boolean fillsDisk = steps.stream().anyMatch(it -> it.faults().contains(Fault.FULL_DISK));
    try (Deployment deployment = new Deployment(setup, "seed-" + seed, fillsDisk)) {
      FaultRun run = new FaultRun(deployment);
      for (Step step : steps) {
        run.apply(step, random);
      }
      run.drainQueue();
      assertThat(run.violations()).isEmpty();
    }
  }

  private static Optional<String> property(String name) {
    return Optional.ofNullable(System.getProperty(name));
  }
}
