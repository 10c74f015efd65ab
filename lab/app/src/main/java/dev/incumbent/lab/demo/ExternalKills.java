package dev.incumbent.lab.demo;

import dev.incumbent.hosts.ChildProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Tracks processes that were killed from outside the demo.
 *
 * <p>Thread-safe.
 */
final class ExternalKills {
  private final BlockingQueue<ChildProcess> killed = new LinkedBlockingQueue<>();

  void watch(ChildProcess child) {
    var _ =
        child
            .onEnd()
            .thenRun(() -> {
              if (!child.isEndExpected()) {
                killed.add(child);
              }
            });
  }

  /**
   * Whether a process has been killed, or is within the timeout. The effects of a kill can appear
   * before its exit is detected.
   */
  boolean awaitAny(Duration timeout) throws InterruptedException {
    ChildProcess first = killed.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    return first != null && killed.add(first);
  }

  /** Returns the processes that were killed since the last call. */
  List<ChildProcess> drain() {
    List<ChildProcess> taken = new ArrayList<>();
    killed.drainTo(taken);
    return taken;
  }
}
