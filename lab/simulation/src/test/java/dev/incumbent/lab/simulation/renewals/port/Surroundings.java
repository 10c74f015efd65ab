package dev.incumbent.lab.simulation.renewals.port;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** What a {@link Replica} needs from the simulation, and what it reports to it. */
public interface Surroundings {
  long nanos();

  long wallMillis();

  long nextRandom();

  /** Asks for {@link Replica#onWakeUp} when {@link #nanos} has that value, or earlier. */
  void wakeAt(long nanos);

  /** Runs a task in this process after a few milliseconds. */
  void soon(Runnable task);

  void trace(Supplier<String> line);

  void read(long call, String name);

  void write(
      long call, String name, long ifVersion, Row next, Optional<String> server, boolean quiet);

  void list(long call, String prefix, String after, int limit);

  void watch(String name, boolean on);

  void probe(long call, List<Long> locks);

  /** Whether that leadership has the last claim of its election's fence. */
  boolean fenceConfirms(Belief belief);

  void onGranted(Belief belief);

  /** A renewal was acknowledged. */
  void onRenewed();

  void onEnded(Belief belief);

  /** The store denies calls for that cause, or no longer does. */
  void onDenial(Optional<String> cause);
}
