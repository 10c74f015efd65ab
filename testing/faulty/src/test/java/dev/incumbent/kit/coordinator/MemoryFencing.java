package dev.incumbent.kit.coordinator;

import dev.incumbent.fencing.FencingStep;
import dev.incumbent.fencing.FencingTarget;
import java.util.concurrent.CompletableFuture;

/** Runs each fencing action on its own thread, up to its timeout. */
final class MemoryFencing {
  private final VirtualScheduler scheduler;

  MemoryFencing(VirtualScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Returns whether the action succeeded in time. */
  boolean fence(FencingStep step, FencingTarget target) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Thread thread =
        Daemons.named("memory-fencing")
            .newThread(() -> {
              try {
                step.action().fence(target);
                done.complete(true);
              } catch (Throwable _) {
                done.complete(false);
              }
            });
    thread.start();
    if (!scheduler.becomesTrue(step.timeout().toNanos(), done::isDone)) {
      thread.interrupt();
    }
    return done.getNow(false);
  }
}
