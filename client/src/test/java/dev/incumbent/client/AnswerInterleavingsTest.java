package dev.incumbent.client;

import static dev.incumbent.client.Interleavings.require;

import dev.incumbent.client.Interleavings.Race;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An answer completes its future though who waited for it gives up at that moment. */
@Tag("long")
class AnswerInterleavingsTest {
  private interface Asked {
    void giveUp();

    void answered();

    boolean isDone();
  }

  @Test
  void anAnswerIsNeverLeftToAWaiterThatHasGivenUp() {
    Interleavings.run(() -> new AnsweredWhileGivenUp(new Shipped()));
  }

  @Test
  void detectsCheckingForWaitersBeforePublishingTheAnswer() {
    Interleavings.convict(() -> new AnsweredWhileGivenUp(new LooksFirst()));
  }

  private static final class AnsweredWhileGivenUp implements Race {
    private final Asked asked;

    AnsweredWhileGivenUp(Asked asked) {
      this.asked = asked;
    }

    @Override
    public void one() {
      asked.giveUp();
    }

    @Override
    public void other() {
      asked.answered();
    }

    @Override
    public void check() {
      require(asked.isDone(), "completed once answered");
    }
  }

  private static final class Shipped implements Asked {
    private final CallFuture<Integer, Integer> answer = new CallFuture<>(it -> it, Runnable::run);

    @Override
    public void giveUp() {
      try {
        answer.get(0, TimeUnit.NANOSECONDS);
      } catch (TimeoutException | ExecutionException | InterruptedException _) {
        // It has given up.
      }
    }

    @Override
    public void answered() {
      answer.answered(1);
    }

    @Override
    public boolean isDone() {
      return answer.isDone();
    }
  }

  /** Looks whether somebody waits, and tells only then. */
  private static final class LooksFirst implements Asked {
    private final CompletableFuture<Integer> answer = new CompletableFuture<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean known;

    @Override
    public void giveUp() {
      waiting.incrementAndGet();
      waiting.decrementAndGet();
      if (known) {
        answer.complete(1);
      }
    }

    @Override
    public void answered() {
      boolean waits = waiting.get() > 0;
      known = true;
      if (!waits) {
        answer.complete(1);
      }
    }

    @Override
    public boolean isDone() {
      return answer.isDone();
    }
  }
}
