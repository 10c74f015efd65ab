package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.HashMap;
import java.util.Map;

/** What a failure of the election lab does around a candidate's next write. Each hook runs once. */
public final class WriteHooks {
  private record Delay(long millis, Runnable afterSending) {}

  private final Scheduler scheduler;
  private final Map<Integer, Runnable> actions = new HashMap<>();
  private final Map<Integer, Delay> delays = new HashMap<>();

  WriteHooks(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Runs an action between the candidate's next leadership check and its write. */
  void beforeNext(int candidate, Runnable action) {
    actions.put(candidate, action);
  }

  /** Holds the candidate's next write in the network, and runs an action once it has been sent. */
  void delayNext(int candidate, long millis, Runnable afterSending) {
    delays.put(candidate, new Delay(millis, afterSending));
  }

  /** Reports that the candidate has found its leadership valid, and is about to write. */
  void checked(int candidate) {
    Runnable action = actions.remove(candidate);
    if (action != null) {
      action.run();
    }
  }

  /** Reports that the candidate sends a write. Returns what to run when it reaches the store. */
  Runnable sending(int candidate, Runnable arrival) {
    Delay delay = delays.remove(candidate);
    if (delay == null) {
      return arrival;
    }
    scheduler.after(0, delay.afterSending);
    return () -> scheduler.after(delay.millis * Scheduler.MILLI, arrival);
  }
}
