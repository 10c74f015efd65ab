package dev.incumbent.examples.lock;

import dev.incumbent.locks.LockTimeoutException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Try it with {@code curl -X POST localhost:8080/orders/42/payment}. */
@RestController
class OrderController {
  private final Checkout checkout;

  OrderController(Checkout checkout) {
    this.checkout = checkout;
  }

  @PostMapping("/orders/{id}/payment")
  String pay(@PathVariable long id) throws InterruptedException {
    return checkout.pay(id) + "\n";
  }

  /** The method did not run, so the client can retry. The reason is only a hint. */
  @ExceptionHandler
  ResponseEntity<String> timedOut(LockTimeoutException timeout) {
    boolean isBusy = timeout.reason() == LockTimeoutException.Reason.KEY_HELD;
    return ResponseEntity.status(isBusy ? HttpStatus.CONFLICT : HttpStatus.SERVICE_UNAVAILABLE)
        .header(HttpHeaders.RETRY_AFTER, "2")
        .body(timeout.reason() + "\n");
  }
}
