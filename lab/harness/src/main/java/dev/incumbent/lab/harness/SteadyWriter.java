package dev.incumbent.lab.harness;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A client that writes continuously until it is stopped, even while no write is acknowledged.
 *
 * <p>Thread-safe. It writes on its own thread.
 */
public final class SteadyWriter {
  /** How many acknowledged writes are kept. */
  static final int MAX_RECENT_WRITES = 10_000;

  private static final long PAUSE_MILLIS = 1;

  private record AcknowledgedWrite(long startNanos, long returnedNanos) {}

  private final BusyClients.Work work;
  private final Consumer<String> output;
  private final Deque<AcknowledgedWrite> recentWrites = new ArrayDeque<>();
  private Optional<Long> reportAfterNanos = Optional.empty();
  private volatile boolean stopped;

  private SteadyWriter(BusyClients.Work work, Consumer<String> output) {
    this.work = work;
    this.output = output;
  }

  /**
   * Starts writing.
   *
   * @param work performs one write, and throws if it was not acknowledged
   * @param output receives the writer's output lines
   */
  public static SteadyWriter begin(BusyClients.Work work, Consumer<String> output) {
    SteadyWriter writer = new SteadyWriter(work, output);
    Thread thread = new Thread(writer::write, "steady-writer");
    thread.setDaemon(true);
    thread.start();
    return writer;
  }

  private void write() {
    try {
      while (!stopped) {
        long startNanos = System.nanoTime();
        if (tryWrite()) {
          remember(new AcknowledgedWrite(startNanos, System.nanoTime()));
        } else {
          Thread.sleep(PAUSE_MILLIS);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * A violated guarantee kills the writer's thread, which shows as missing output and on stderr.
   */
  private boolean tryWrite() throws InterruptedException {
    try {
      work.once();
      return true;
    } catch (InterruptedException | IllegalStateException e) {
      throw e;
    } catch (Exception _) {
      return false;
    }
  }

  private synchronized void remember(AcknowledgedWrite write) {
    if (recentWrites.size() == MAX_RECENT_WRITES) {
      recentWrites.removeFirst();
    }
    recentWrites.addLast(write);
    reportIfRequested(write);
  }

  private void reportIfRequested(AcknowledgedWrite write) {
    if (reportAfterNanos.map(after -> write.startNanos() - after >= 0).orElse(false)) {
      reportAfterNanos = Optional.empty();
      output.accept("first " + write.startNanos() + " " + write.returnedNanos());
    }
  }

  /**
   * Prints {@code first START RETURN} for the first acknowledged write that started at or after
   * {@code nanos}, as soon as there is one.
   */
  public synchronized void tellFirstAfter(long nanos) {
    reportAfterNanos = Optional.of(nanos);
    recentWrites.forEach(this::reportIfRequested);
  }

  /** Stops after the current write. */
  public void rest() {
    stopped = true;
  }
}
