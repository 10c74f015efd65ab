package dev.incumbent.jobs;

import java.time.Duration;

/**
 * A sequence of faults that random seeds rarely produce. It replaces all random faults of a {@link
 * JobSimulation}, so the seed only chooses the job's options and the delays. The job's first
 * schedule is every five minutes.
 */
enum FaultScript {
  /** The clock goes back to before two deployments, and the job runs a later instant meanwhile. */
  CLOCK_GOES_BACK {
    @Override
    void schedule(JobSimulation world) {
      // The pause keeps the instants of both replaced schedules due, from 00:15 on.
      world.at("00:11", () -> world.setPaused(true));
      world.at("00:21", () -> world.deployAll("0 2/5 * * * *"));
      world.at("00:28", () -> world.deployAll("30 */3 * * * *"));
      // The clock shows 00:11, so the newest schedule's 00:12:30 runs before it returns.
      world.at("00:31", () -> world.setSkew(Duration.ofMinutes(-20)));
      world.at("00:33", () -> world.setPaused(false));
      world.at("00:36", () -> world.setSkew(Duration.ZERO));
    }
  },

  /** The clock returns to a time after a skipped instant, and an earlier instant is still due. */
  CLOCK_RETURNS_AFTER_SKIP {
    @Override
    void schedule(JobSimulation world) {
      // The pause keeps 00:10 due, and 00:15 is skipped.
      world.at("00:06", () -> world.setPaused(true));
      world.at("00:11", world::skipNext);
      world.at("00:12", () -> world.setSkew(Duration.ofDays(-10)));
      world.at("00:14", () -> world.setPaused(false));
      world.at("00:17", () -> world.setSkew(Duration.ZERO));
    }
  },

  /** A blue/green deployment is rolled back, and the blue replicas fail to deploy at first. */
  REJOIN_FAILS {
    @Override
    void schedule(JobSimulation world) {
      // Only the blue schedule has 00:15, which must not run after the rollback at 00:16.
      world.at(
          "00:11",
          () -> world.switchOver(world.startExtra("0 */10 * * * *"), Duration.ofMinutes(5)));
      world.at("00:16", () -> world.rejoinsFail = true);
      world.at("00:17", () -> world.rejoinsFail = false);
    }
  },

  /** Hosts in another zone replace the first ones, and later change the expression. */
  HOSTS_MOVE {
    @Override
    void schedule(JobSimulation world) {
      world.at("00:11", () -> world.deployWithoutZone("0 */5 * * * *"));
      world.at("00:31", () -> world.deployWithoutZone("0 2/5 * * * *"));
    }
  };

  abstract void schedule(JobSimulation world);
}
