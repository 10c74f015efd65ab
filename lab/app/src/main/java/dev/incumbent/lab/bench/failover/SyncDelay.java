package dev.incumbent.lab.bench.failover;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Delays the syncs of a running process with {@code strace}. A preloaded library cannot do that for
 * etcd, which makes its system calls directly. Tracing also slows the process's other calls a
 * little. {@code strace} exits with the process.
 */
final class SyncDelay {
  private static final String SYNCS = "fsync,fdatasync";
  private static final long DETACH_SECONDS = 30;

  private final Process strace;
  private final FutureTask<Long> delayedSyncs;

  private SyncDelay(Process strace, FutureTask<Long> delayedSyncs) {
    this.strace = strace;
    this.delayedSyncs = delayedSyncs;
  }

  /** Returns when the delay applies to all threads of the process. */
  static SyncDelay attach(long pid, Duration delay) {
    String injection = "--inject=" + SYNCS + ":delay_enter=" + delay.toMillis() + "ms";
    try {
      Process strace =
          new ProcessBuilder(
                  "strace", "-f", "--trace=" + SYNCS, "--signal=none", injection, "--attach=" + pid)
              .start();
      BufferedReader trace = strace.errorReader(StandardCharsets.UTF_8);
      String first = trace.readLine();
      if (first == null || !first.contains(pid + " attached")) {
        strace.destroy();
        throw new IllegalStateException(
            "cannot trace the server (" + first + "). Run the benchmark as root");
      }
      FutureTask<Long> syncs =
          new FutureTask<>(() -> trace.lines().filter(line -> line.contains("sync(")).count());
      Thread reader = new Thread(syncs, "bench-strace");
      reader.setDaemon(true);
      reader.start();
      return new SyncDelay(strace, syncs);
    } catch (IOException e) {
      throw new IllegalStateException("cannot run strace; on Debian: apt-get install strace", e);
    }
  }

  /**
   * Removes the delay.
   *
   * @throws IllegalStateException if no sync was delayed, so that the measurement means nothing
   */
  void detach() throws InterruptedException {
    // Process.destroy would also close the pipe, before the trace is read.
    var _ = strace.toHandle().destroy();
    try {
      if (delayedSyncs.get(DETACH_SECONDS, TimeUnit.SECONDS) == 0) {
        throw new IllegalStateException("the server did not sync while its disk was slow");
      }
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("strace did not detach from the server", e);
    }
  }
}
