package dev.incumbent.examples.micronaut;

import dev.incumbent.locks.LockTimeoutException;
import dev.incumbent.locks.Locks;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import java.time.Duration;

/** Pays an order once, however many replicas are asked to. */
@Controller("/orders")
class OrderController {
  private final Locks orders;
  private final Billing billing;

  OrderController(Locks orders, Billing billing) {
    this.orders = orders;
    this.billing = billing;
  }

  @Post("/{id}/payment")
  @ExecuteOn(TaskExecutors.BLOCKING) // waiting for a lock must not block the event loop
  HttpStatus pay(long id) throws InterruptedException {
    try {
      boolean paidNow = orders.call(id, Duration.ofSeconds(5), lock -> billing.pay(id));
      return paidNow ? HttpStatus.CREATED : HttpStatus.OK;
    } catch (LockTimeoutException e) {
      return HttpStatus.SERVICE_UNAVAILABLE;
    }
  }
}
