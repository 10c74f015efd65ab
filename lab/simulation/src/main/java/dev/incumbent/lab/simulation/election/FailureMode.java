package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.List;

/** A column of the lab: what happens to the leader. The same script runs against every row. */
public enum FailureMode {
  CRASH("Leader crash", "The leader's process dies, and its peers are not notified."),
  PARTITION(
      "3 | 2 partition",
      "The leader and one other node are cut off from the majority for 15 s. Both sides still"
          + " reach the store."),
  PAUSE(
      "15 s pause",
      "The leader is paused for 15 s, between checking that it leads and sending a write. The"
          + " session is 6 s."),
  SLOW_CLOCK_INSIDE(
      "Clock 0.5% slow, then cut off",
      "The leader's clock runs 0.5% slow, inside the leases' safety margin. It is then cut"
          + " off from the other nodes for 15 s, so that only its own clock can stop it."),
  SLOW_CLOCK_OUTSIDE(
      "Clock 40% slow, then cut off",
      "The leader's clock runs 40% slow, outside the leases' safety margin. It is then cut"
          + " off from the other nodes for 15 s, so that only its own clock can stop it."),
  DELAYED_WRITE(
      "Delayed write",
      "The leader sends a write and crashes. The network delivers the write 15 s later."),
  FLAPPING_LINK(
      "Flapping link",
      "The first leader's link to the other nodes fails for 3 s, 8 s and 8 s, and works"
          + " for 2 s in between."),
  SPLIT_VOTE(
      "Split vote, fixed timeouts",
      "The leader crashes, and all survivors campaign at once. The lab has turned off the"
          + " random timeouts that Raft and Redlock prescribe, to show why they need them.");

  private static final long OUTAGE_MILLIS = 15_000;

  /** Long enough for a renewal by the slow clock before the leader is cut off. */
  private static final long DRIFT_MILLIS = 2_500;

  private final String title;
  private final String description;

  FailureMode(String title, String description) {
    this.title = title;
    this.description = description;
  }

  public String title() {
    return title;
  }

  public String description() {
    return description;
  }

  void inject(Testbed testbed, int leader) {
    switch (this) {
      case CRASH, SPLIT_VOTE -> crash(testbed, leader);
      case PARTITION ->
          cutOff(testbed, List.of(leader, (leader + 1) % Testbed.CANDIDATES), 0, OUTAGE_MILLIS);
      case PAUSE -> testbed.writes().beforeNext(leader, () -> pause(testbed, leader));
      case SLOW_CLOCK_INSIDE -> slowClock(testbed, leader, 5_000);
      case SLOW_CLOCK_OUTSIDE -> slowClock(testbed, leader, 400_000);
      case DELAYED_WRITE ->
          testbed
              .writes()
              .delayNext(
                  leader,
                  OUTAGE_MILLIS,
                  () -> {
                    testbed.trace().add(Kind.WRITE_DELAYED, leader);
                    crash(testbed, leader);
                  });
      case FLAPPING_LINK -> {
        cutOff(testbed, List.of(leader), 0, 3_000);
        cutOff(testbed, List.of(leader), 5_000, 8_000);
        cutOff(testbed, List.of(leader), 15_000, 8_000);
      }
    }
  }

  private static void crash(Testbed testbed, int node) {
    testbed.trace().add(Kind.CRASHED, node);
    testbed.crash(node);
  }

  static void pause(Testbed testbed, int node) {
    testbed.trace().add(Kind.PAUSED, node);
    testbed.machine(node).pause();
    after(
        testbed,
        OUTAGE_MILLIS,
        () -> {
          testbed.trace().add(Kind.RESUMED, node);
          testbed.machine(node).resume();
        });
  }

  private static void slowClock(Testbed testbed, int node, long ppm) {
    testbed.trace().add(Kind.CLOCK_SLOWED, node);
    testbed.machine(node).clock().setRate(-ppm);
    cutOff(testbed, List.of(node), DRIFT_MILLIS, OUTAGE_MILLIS);
  }

  private static void cutOff(Testbed testbed, List<Integer> sites, long inMillis, long forMillis) {
    after(testbed, inMillis, () -> link(testbed, sites, false));
    after(testbed, inMillis + forMillis, () -> link(testbed, sites, true));
  }

  private static void link(Testbed testbed, List<Integer> sites, boolean up) {
    for (int site : sites) {
      testbed.trace().add(up ? Kind.RECONNECTED : Kind.CUT_OFF, site);
      for (int other = 0; other <= Testbed.SERVER_SITE; other++) {
        if (!sites.contains(other)) {
          testbed.link(site, other, up);
        }
      }
    }
  }

  private static void after(Testbed testbed, long millis, Runnable action) {
    testbed.trace().scheduler().after(millis * Scheduler.MILLI, action);
  }
}
