package dev.incumbent.internal.leader;

import java.util.List;
import java.util.Optional;

/**
 * Decides when this replica leaves an election or a shard group to the others, because an abandoned
 * call keeps its scheduled methods from running (L-6). A suspension starts at the tenth blocked
 * check in a row, and ends at the first that is not blocked. A scheduler that is only busy suspends
 * nothing: those of all replicas may be.
 *
 * <p>Threads: immutable.
 *
 * @param blocker during a suspension, the method whose abandoned call caused it
 */
record SuspensionPolicy(long blockedChecks, Optional<String> blocker) {
  static final SuspensionPolicy SERVING = new SuspensionPolicy(0, Optional.empty());

  private static final int LATE_CHECKS = 5;
  private static final int SUSPEND_CHECKS = 10;

  /**
   * What a check sees of one scheduled method.
   *
   * @param isStuck whether its latest call is abandoned
   * @param isWorking whether it has a call that is not abandoned
   * @param missedChecks the checks since its scheduler last had a free thread
   */
  record MethodProgress(boolean isStuck, boolean isWorking, int missedChecks) {}

  /**
   * @param abandoned a method with an abandoned call, in any election or group of this replica
   */
  SuspensionPolicy afterCheck(Optional<String> abandoned, List<MethodProgress> scheduled) {
    boolean isStuck = scheduled.stream().anyMatch(MethodProgress::isStuck);
    boolean isWorking = scheduled.stream().anyMatch(MethodProgress::isWorking);
    boolean isLate = scheduled.stream().anyMatch(it -> it.missedChecks() >= LATE_CHECKS);
    long checks = blockedChecks + 1;
    return abandoned.isPresent() && (isStuck || (isLate && !isWorking))
        ? new SuspensionPolicy(checks, checks == SUSPEND_CHECKS ? abandoned : blocker)
        : SERVING;
  }
}
