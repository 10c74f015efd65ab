package dev.incumbent.cli;

import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger.Level;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.jspecify.annotations.Nullable;

/**
 * Ends this process with exit code 125 after a fault that it cannot handle. Nothing is closed or
 * released, because the work may still be running (S-5). The watchdog of {@code run} stops its
 * command when the process has gone.
 *
 * <p>Java has no callback for an exhausted heap, and any code can catch the error, so it is
 * detected in two ways. The JVM clears soft references before it throws, which wakes a thread that
 * allocates its reserve again. That fails if the heap stays full. If the heap recovers, the error
 * is seen when it is logged or ends a thread.
 *
 * <p>Thread-safe. Halting needs no heap.
 */
public final class Halt {
  private static final int RESERVE_BYTES = 256 * 1024;
  private static final Runtime RUNTIME = Runtime.getRuntime();
  private static final byte[] NO_HEAP =
      "incumbent: out of memory; halting without releasing. Raise -Xmx in INCUMBENT_JAVA_OPTIONS\n"
          .getBytes(StandardCharsets.UTF_8);

  private Halt() {}

  /** From now on, halts if the heap runs out. Only for a command that has its own process. */
  static void whenOutOfHeap() {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      ifOutOfHeap(error);
      System.err.print("Exception in thread \"" + thread.getName() + "\" ");
      error.printStackTrace(System.err);
    });
    Logger.getLogger("")
        .addHandler(
            new StreamHandler() {
              @Override
              public synchronized void publish(LogRecord entry) {
                ifOutOfHeap(entry.getThrown());
              }
            });
    Daemon.start("incumbent-heap", Halt::keepReserve);
  }

  private static void keepReserve() {
    ReferenceQueue<byte[]> cleared = new ReferenceQueue<>();
    try {
      while (true) {
        // The JVM also clears a reference that is merely old, so only the allocation is a proof.
        Reference<byte[]> reserve = new SoftReference<>(new byte[RESERVE_BYTES], cleared);
        try {
          cleared.remove();
        } finally {
          Reference.reachabilityFence(reserve);
        }
      }
    } catch (OutOfMemoryError _) {
      outOfHeap();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Halts if the error was caused by a lack of memory, other than for starting a thread. */
  public static void ifOutOfHeap(@Nullable Throwable error) {
    if (Daemon.isOutOfHeap(error)) {
      outOfHeap();
    }
  }

  /** Halts, because {@code run} can no longer tell whether its command is running. */
  public static void unsupervised(Throwable error) {
    try {
      ifOutOfHeap(error);
      System.getLogger("dev.incumbent.run")
          .log(Level.ERROR, "cannot supervise the command; halting without releasing", error);
      LogQueue.flushAtExit();
    } finally {
      RUNTIME.halt(ExitCode.FAILED);
    }
  }

  private static void outOfHeap() {
    try {
      LogQueue.printLast(NO_HEAP);
    } finally {
      RUNTIME.halt(ExitCode.FAILED);
    }
  }
}
