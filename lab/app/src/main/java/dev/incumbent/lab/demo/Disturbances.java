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
final class Disturbances {
  private final BlockingQueue<ChildProcess> ended = new LinkedBlockingQueue<>();

  void watch(ChildProcess child) {
    var unused =
        child
            .onEnd()
            .thenRun(
                () -> {
                  if (!child.isEndExpected()) {
                    ended.add(child);
                  }
                });
  }

  /** Whether there is any, or will be within that time: what it leads to can be seen before. */
  boolean any(Duration within) throws InterruptedException {
    ChildProcess first = ended.poll(within.toNanos(), TimeUnit.NANOSECONDS);
    return first != null && ended.add(first);
  }

  /** Those that ended since this was asked last. */
  List<ChildProcess> take() {
    List<ChildProcess> taken = new ArrayList<>();
    ended.drainTo(taken);
    return taken;
  }
}
