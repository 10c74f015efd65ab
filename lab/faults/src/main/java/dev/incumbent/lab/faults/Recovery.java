package dev.incumbent.lab.faults;

import dev.incumbent.history.HistoryEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * How long a run may take to get over a fault: until it writes again (L-2), and until no leadership
 * ends because of it any more (I12). Writes both down for the judgement.
 *
 * @param ttl the sessions' time to live
 */
record Recovery(RunRecorder recorder, Duration ttl) {
  /** What L-2 allows the coordinator itself, and a small machine under load to start processes. */
  private static final Duration COORDINATOR = Duration.ofSeconds(2);

  private static final Duration MACHINE = Duration.ofSeconds(10);

  /** Waits for the first write of a run. */
  void awaitBeginning() throws InterruptedException {
    long unused = awaitWrite(LabProcess.STARTING);
  }

  /**
   * Waits for a write after faults were healed.
   *
   * @param costs for each of them, whose leaderships it may cost
   * @param begunNanos when the first of them began
   * @return after how many milliseconds one was acknowledged; -1 if none was
   */
  long awaitAfter(Map<String, List<String>> costs, long begunNanos) throws InterruptedException {
    long back = awaitWrite(bound());
    // Not from the heal: a node that was started reads its log before it counts anybody's lease.
    long over = System.nanoTime() + settling().toNanos();
    costs.forEach(
        (what, whose) -> recorder.add(new HistoryEvent.Disturbed(what, whose, begunNanos, over)));
    return back;
  }

  private long awaitWrite(Duration bound) throws InterruptedException {
    long since = System.nanoTime();
    recorder.add(new HistoryEvent.Healed(since, bound.toNanos()));
    boolean back = recorder.awaitAcknowledged(since, bound.toNanos());
    return back ? (System.nanoTime() - since) / 1_000_000 : -1;
  }

  /** L-2: one lease, a back-off of a quarter, what the coordinator takes, and the machine. */
  private Duration bound() {
    return ttl.plus(ttl.dividedBy(4)).plus(COORDINATOR).plus(MACHINE);
  }

  /** Leases are counted anew once a node leads again, and what expires then is seen later. */
  private Duration settling() {
    return ttl.multipliedBy(2).plus(COORDINATOR);
  }
}
