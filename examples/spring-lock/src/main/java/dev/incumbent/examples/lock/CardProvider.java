package dev.incumbent.examples.lock;

import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** Stands in for a slow payment provider. The fence cannot reject a call to it. */
@Component
class CardProvider {
  private final Duration delay;

  CardProvider(@Value("${card.delay}") Duration delay) {
    this.delay = delay;
  }

  /** A provider charges once for each key, so a retry after a crash gets the same receipt. */
  String charge(String idempotencyKey) throws InterruptedException {
    System.out.println(
        "charging " + idempotencyKey + " in process " + ProcessHandle.current().pid());
    Thread.sleep(delay.toMillis()); // time for you to kill it
    return "receipt-" + idempotencyKey;
  }
}
