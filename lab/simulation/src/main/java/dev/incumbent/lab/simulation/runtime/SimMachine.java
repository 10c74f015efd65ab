package dev.incumbent.lab.simulation.runtime;

import java.util.ArrayDeque;

/**
 * The machine of one process or node. While it is paused, its tasks queue up in order. When it
 * crashes, its pending tasks are dropped.
 */
public final class SimMachine {
  private final int number;
  private final String name;
  private final Scheduler scheduler;
  private final SimClock clock;
  private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
  private boolean up;
  private boolean paused;
  private long incarnation;
  private long runningSinceNanos;

  public SimMachine(int number, String name, Scheduler scheduler, SimClock clock) {
    this.number = number;
    this.name = name;
    this.scheduler = scheduler;
    this.clock = clock;
  }

  public int number() {
    return number;
  }

  public SimClock clock() {
    return clock;
  }

  public boolean isUp() {
    return up;
  }

  /** Whether it is up and not paused. */
  public boolean isRunning() {
    return up && !paused;
  }

  /** When it last started or resumed. */
  public long runningSinceNanos() {
    return runningSinceNanos;
  }

  public void start() {
    up = true;
    runningSinceNanos = scheduler.now();
    paused = false;
    incarnation++;
  }

  public void crash() {
    up = false;
    paused = false;
    incarnation++;
    deferred.clear();
  }

  public void pause() {
    paused = up;
  }

  /** Ends a pause, starting with the tasks that arrived during it. */
  public void resume() {
    if (!paused) {
      return;
    }
    paused = false;
    runningSinceNanos = scheduler.now();
    while (!deferred.isEmpty()) {
      after(0, deferred.remove());
    }
  }

  /** Runs a task now, or when the machine resumes. Drops it if the machine is down. */
  void run(Runnable task) {
    if (paused) {
      deferred.add(task);
    } else if (up) {
      task.run();
    }
  }

  /** Runs a task after that much real time, unless the machine crashes first. */
  public void after(long nanos, Runnable task) {
    at(scheduler.now() + nanos, task);
  }

  public void at(long realNanos, Runnable task) {
    long scheduledIn = incarnation;
    scheduler.at(
        realNanos,
        () -> {
          if (incarnation == scheduledIn) {
            run(task);
          }
        });
  }

  @Override
  public String toString() {
    return name;
  }
}
