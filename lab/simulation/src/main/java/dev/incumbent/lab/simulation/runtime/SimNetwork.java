package dev.incumbent.lab.simulation.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Ordered one-way pipes between machines, and the directions that are cut. A message sent across a
 * cut is buffered, and arrives in order when the cut heals, as with TCP until one side closes the
 * connection.
 */
public final class SimNetwork {
  private final Scheduler scheduler;
  private final SeededRandom random;
  private final boolean[][] cut;
  private final long[] distanceNanos;
  private final List<Pipe> pipes = new ArrayList<>();
  private long maxDelayNanos = 3 * Scheduler.MILLI;

  public SimNetwork(Scheduler scheduler, SeededRandom random, int machines) {
    this.scheduler = scheduler;
    this.random = random;
    cut = new boolean[machines][machines];
    distanceNanos = new long[machines];
  }

  /** One direction of a connection between two machines. */
  public final class Pipe {
    private final SimMachine from;
    private final SimMachine to;
    private final ArrayDeque<Runnable> buffered = new ArrayDeque<>();
    private long lastArrivalNanos;
    private boolean closed;

    private Pipe(SimMachine from, SimMachine to) {
      this.from = from;
      this.to = to;
    }

    /** Runs {@code onArrival} on the receiving machine, unless the pipe is closed first. */
    public void send(Runnable onArrival) {
      if (closed) {
        return;
      }
      if (cut[from.number()][to.number()] || !buffered.isEmpty()) {
        buffered.add(onArrival);
        return;
      }
      transmit(onArrival);
    }

    private void transmit(Runnable onArrival) {
      long nanos = delayNanos() + distanceNanos[from.number()] + distanceNanos[to.number()];
      lastArrivalNanos = Math.max(lastArrivalNanos, scheduler.now() + nanos);
      to.at(lastArrivalNanos, () -> arrive(onArrival));
    }

    private void arrive(Runnable onArrival) {
      if (!closed) {
        onArrival.run();
      }
    }

    public boolean isOpen() {
      return !closed;
    }

    /** Closes the pipe, and drops the messages in flight. */
    public void close() {
      if (!closed) {
        closed = true;
        buffered.clear();
        pipes.remove(this);
      }
    }

    private void flush() {
      while (!buffered.isEmpty() && !cut[from.number()][to.number()]) {
        transmit(buffered.remove());
      }
    }
  }

  public Pipe pipe(SimMachine from, SimMachine to) {
    Pipe pipe = new Pipe(from, to);
    pipes.add(pipe);
    return pipe;
  }

  /** A random message latency. One message in 64 takes 20 times as long. */
  public long delayNanos() {
    long nanos = random.between(Scheduler.MILLI / 10, maxDelayNanos);
    return random.nextLong(64) == 0 ? nanos * 20 : nanos;
  }

  /** Adds that latency to every message from or to the machine. */
  public void setDistance(SimMachine machine, long nanos) {
    distanceNanos[machine.number()] = nanos;
  }

  public void setMaxDelay(long nanos) {
    maxDelayNanos = nanos;
  }

  boolean isCut(SimMachine from, SimMachine to) {
    return cut[from.number()][to.number()];
  }

  /** Whether neither direction is cut. */
  public boolean areConnected(SimMachine a, SimMachine b) {
    return !isCut(a, b) && !isCut(b, a);
  }

  public void cut(SimMachine from, SimMachine to) {
    if (!isCut(from, to)) {
      cut[from.number()][to.number()] = true;
    }
  }

  public void heal(SimMachine from, SimMachine to) {
    if (isCut(from, to)) {
      cut[from.number()][to.number()] = false;
      new ArrayList<>(pipes).stream().filter(pipe -> !pipe.buffered.isEmpty()).forEach(Pipe::flush);
    }
  }
}
