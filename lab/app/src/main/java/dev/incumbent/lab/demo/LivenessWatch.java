package dev.incumbent.lab.demo;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.CpuTime;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Waits for an event that a liveness rule guarantees. Such a rule assumes that processes get CPU
 * time. If they are starved, the wait is extended, and a timeout is inconclusive instead of a
 * violation.
 *
 * @param children the processes on which the event depends
 * @param timeout longer than any guaranteed event takes
 * @param busyTimeout the timeout on a busy machine
 */
record LivenessWatch(
    ChildProcesses children,
    ExternalKills externalKills,
    Narrator narrator,
    Duration timeout,
    Duration busyTimeout) {
  private static final Duration TIMEOUT = Duration.ofSeconds(25);

  private static final Duration BUSY_TIMEOUT = Duration.ofMinutes(4);
  private static final long POLL_MILLIS = 5;

  LivenessWatch(ChildProcesses children, ExternalKills externalKills, Narrator narrator) {
    this(children, externalKills, narrator, TIMEOUT, BUSY_TIMEOUT);
  }

  /** A start time, and the processes' CPU times at that moment. */
  record Baseline(long nanos, Map<String, CpuTime> cpu) {}

  Baseline baseline() {
    return new Baseline(System.nanoTime(), children.cpuTimes());
  }

  /**
   * Polls until {@code probe} returns a value.
   *
   * @param what the awaited event, as in "waiting for …"
   * @param rule the rule that guarantees it
   * @throws PhaseFailedException on a timeout, or if a process is killed from outside meanwhile
   */
  <T> T await(String what, String rule, Supplier<Optional<T>> probe)
      throws PhaseFailedException, InterruptedException {
    narrator.waitingFor(what);
    Baseline start = baseline();
    Duration limit = timeout;
    while (true) {
      Optional<T> found = probe.get();
      if (found.isPresent()) {
        return found.get();
      }
      if (externalKills.awaitAny(Duration.ZERO)) {
        throw PhaseFailedException.inconclusive("a process was killed from outside the demo");
      }
      long elapsed = System.nanoTime() - start.nanos();
      if (elapsed > limit.toNanos()) {
        PhaseFailedException failure =
            failure(
                rule,
                "timed out after " + elapsed / 1_000_000_000 + " s waiting for " + what,
                start);
        if (failure.rule().isPresent() || limit.equals(busyTimeout)) {
          throw failure;
        }
        limit = busyTimeout;
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  /**
   * The failure for a guaranteed event that has not happened since {@code start}. It is a violation
   * unless the processes were starved of CPU.
   */
  PhaseFailedException failure(String rule, String what, Baseline start) {
    long elapsed = System.nanoTime() - start.nanos();
    long waited = CpuTime.since(start.cpu(), children.cpuTimes()).waitedNanos();
    // Starved means that their threads waited for a CPU for more than half of the time.
    return 2 * waited > elapsed
        ? PhaseFailedException.inconclusive(
            what + "; its processes waited " + waited / 1_000_000_000 + " s for a CPU")
        : new PhaseFailedException(rule, what);
  }
}
