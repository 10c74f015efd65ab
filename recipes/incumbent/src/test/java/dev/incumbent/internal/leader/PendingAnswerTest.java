package dev.incumbent.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class PendingAnswerTest {
  private final PendingAnswer answer = new PendingAnswer(Duration.ofHours(1));
  private final AtomicBoolean wasInterrupted = new AtomicBoolean();

  @Test
  void anAnswerReleasesACallFromBeforeItWasExpected() {
    Thread call = startWaitingCall();

    answer.expect();
    answer.answer();

    Await.until(() -> !call.isAlive());
  }

  @Test
  void callsWaitAgainForTheNextAnswerUntilTheyAreInterrupted() {
    answer.answer();
    assertThat(answer.isAwaited()).isFalse();
    answer.expect();

    startWaitingCall().interrupt();

    Await.until(wasInterrupted::get);
  }

  @Test
  void laterCallsDoNotWaitAfterTheDeadline() {
    PendingAnswer late = new PendingAnswer(Duration.ofMillis(10));

    late.await();

    assertThat(late.isAnswered()).isFalse();
    assertThat(late.isAwaited()).isFalse();
  }

  private Thread startWaitingCall() {
    Thread call =
        new Thread(() -> {
          answer.await();
          wasInterrupted.set(Thread.interrupted());
        });
    call.setDaemon(true);
    call.start();
    Await.until(() -> call.getState() == Thread.State.TIMED_WAITING);
    return call;
  }
}
