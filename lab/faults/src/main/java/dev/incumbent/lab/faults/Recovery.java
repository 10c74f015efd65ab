package dev.incumbent.lab.faults;

import dev.incumbent.history.History;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.lab.faults.fault.Fault;
import dev.incumbent.lease.LeaseTimings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The time limits for recovering from a fault: until writes succeed again (L-2), and until the
 * fault no longer ends leaderships (I12). Records both limits for the checker.
 *
 * @param ttl the sessions' time to live
 */
record Recovery(RunRecorder recorder, Duration ttl) {
  /** The time that L-2 allows the coordinator, and a small, busy machine to start processes. */
  private static final Duration COORDINATOR_ALLOWANCE = Duration.ofSeconds(2);

  private static final Duration MACHINE_ALLOWANCE = Duration.ofSeconds(10);

  /** How long work is observed after it must have resumed. */
  private static final Duration OBSERVATION = Duration.ofSeconds(6);

  /** Waits until no earlier fault can explain the end of a leadership. */
  void awaitSettled() throws InterruptedException {
    for (var disturbed : new History(recorder.events()).all(HistoryEvent.Disturbed.class)) {
      TimeUnit.NANOSECONDS.sleep(disturbed.toNanos() - System.nanoTime());
    }
  }

  /** Waits while the cluster works around an active fault, and records what it had to achieve. */
  HistoryEvent.Sustained sustain(String fault, Fault.Tolerance tolerance, List<String> elections)
      throws InterruptedException {
    long from = System.nanoTime();
    Duration limit = tolerance.failover().plus(bound());
    Thread.sleep(limit.plus(OBSERVATION).toMillis());
    boolean keepsLeaderships =
        tolerance.keepsLeaderships() && ttl.compareTo(LeaseTimings.defaults().ttl()) >= 0;
    var sustained =
        new HistoryEvent.Sustained(
            fault, elections, keepsLeaderships, from, from + limit.toNanos(), System.nanoTime());
    recorder.add(sustained);
    return sustained;
  }

  /** Waits for the first write of a run. */
  void awaitFirstWrite() throws InterruptedException {
    var _ = awaitWrite(LabProcess.START_TIMEOUT);
  }

  /**
   * Waits for a write after faults were healed.
   *
   * @param affected for each fault, the candidates that may lose their leaderships
   * @param remainingNanos for each candidate, the least time that its lease has left
   * @param startNanos when the first fault was injected
   * @return the milliseconds until a write was acknowledged; -1 if none was
   */
  long awaitAfter(
      Map<String, List<String>> affected, Map<String, Long> remainingNanos, long startNanos)
      throws InterruptedException {
    long recoveryMillis = awaitWrite(bound());
    // Counts from the first write, not from healing: a restarted node replays its log before it
    // times any lease.
    long settledNanos = System.nanoTime() + settlingTime().toNanos();
    affected.forEach((fault, candidates) ->
        recorder.add(new HistoryEvent.Disturbed(fault, candidates, startNanos, settledNanos)));
    if (affected.values().stream().noneMatch(candidates -> candidates.contains("*"))) {
      String faults = String.join(" and ", affected.keySet());
      recorder.add(new HistoryEvent.Failover(faults, remainingNanos, startNanos, settledNanos));
    }
    return recoveryMillis;
  }

  private long awaitWrite(Duration bound) throws InterruptedException {
    long since = System.nanoTime();
    recorder.add(new HistoryEvent.Healed(since, bound.toNanos()));
    boolean acknowledged = recorder.awaitAcknowledged(since, bound.toNanos());
    return acknowledged ? (System.nanoTime() - since) / 1_000_000 : -1;
  }

  /** The limit of L-2: one lease, a backoff of a quarter lease, and both allowances. */
  private Duration bound() {
    return ttl.plus(ttl.dividedBy(4)).plus(COORDINATOR_ALLOWANCE).plus(MACHINE_ALLOWANCE);
  }

  /** A new Raft leader restarts all lease timers, and the resulting expiries are seen later. */
  private Duration settlingTime() {
    return ttl.multipliedBy(2).plus(COORDINATOR_ALLOWANCE);
  }
}
