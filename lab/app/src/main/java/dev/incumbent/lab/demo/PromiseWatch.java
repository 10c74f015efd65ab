package dev.incumbent.lab.demo;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.CpuTime;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Waits for what is promised. A promise of time is one of processes that run: where they have to
 * wait for a processor themselves it is waited for longer, and what never comes shows nothing.
 *
 * @param children the processes that it depends on
 * @param patience longer than anything takes that is promised
 * @param most how long it is waited for on a busy machine
 */
record PromiseWatch(
    ChildProcesses children,
    Disturbances disturbances,
    Narrator narrator,
    Duration patience,
    Duration most) {
  private static final Duration PATIENCE = Duration.ofSeconds(25);

  private static final Duration BUSY_PATIENCE = Duration.ofMinutes(4);
  private static final long LOOK_MILLIS = 5;

  PromiseWatch(ChildProcesses children, Disturbances disturbances, Narrator narrator) {
    this(children, disturbances, narrator, PATIENCE, BUSY_PATIENCE);
  }

  /** A time, and what the processes had had of the processors by then. */
  record Beginning(long nanos, Map<String, CpuTime> cpu) {}

  Beginning begin() {
    return new Beginning(System.nanoTime(), children.cpuTimes());
  }

  /**
   * Waits until there is one.
   *
   * @param what is waited for, as in "waits for …"
   * @param rule that promises it
   * @throws PhaseFailedException if it does not come, or somebody has ended a process meanwhile
   */
  <T> T await(String what, String rule, Supplier<Optional<T>> wanted)
      throws PhaseFailedException, InterruptedException {
    narrator.awaits(what);
    Beginning begun = begin();
    Duration left = patience;
    while (true) {
      Optional<T> found = wanted.get();
      if (found.isPresent()) {
        return found.get();
      }
      if (disturbances.any(Duration.ZERO)) {
        throw PhaseFailedException.showsNothing("a process was killed from outside the demo");
      }
      long elapsed = System.nanoTime() - begun.nanos();
      if (elapsed > left.toNanos()) {
        PhaseFailedException missed =
            missed(
                rule,
                "timed out after " + elapsed / 1_000_000_000 + " s waiting for " + what,
                begun);
        if (missed.rule().isPresent() || left.equals(most)) {
          throw missed;
        }
        left = most;
      }
      Thread.sleep(LOOK_MILLIS);
    }
  }

  /** What was promised did not happen since then: a broken rule if the processes had their time. */
  PhaseFailedException missed(String rule, String what, Beginning begun) {
    long elapsed = System.nanoTime() - begun.nanos();
    long waited = CpuTime.since(begun.cpu(), children.cpuTimes()).waitedNanos();
    // Half the time and more, one of their threads stood in the queue for a processor.
    return 2 * waited > elapsed
        ? PhaseFailedException.showsNothing(
            what + "; its processes waited " + waited / 1_000_000_000 + " s for a CPU")
        : new PhaseFailedException(rule, what);
  }
}
