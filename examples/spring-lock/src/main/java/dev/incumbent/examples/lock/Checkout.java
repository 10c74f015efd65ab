package dev.incumbent.examples.lock;

import dev.incumbent.spring.ClusterLock;
import java.util.Optional;
import org.springframework.stereotype.Service;

/** Pays orders. The lock spans two transactions and the call between them. */
@Service
class Checkout {
  private final Payments payments;
  private final CardProvider cards;

  Checkout(Payments payments, CardProvider cards) {
    this.payments = payments;
    this.cards = cards;
  }

  @ClusterLock(name = "orders", key = "#orderId", wide = true, waitFor = "${orders.wait}")
  public String pay(long orderId) throws InterruptedException {
    Optional<Payment> earlier = payments.findByOrderId(orderId);
    if (earlier.isPresent()) {
      return earlier.get().receipt;
    }
    String receipt = cards.charge("order-" + orderId);
    payments.save(new Payment(orderId, receipt)); // rejected if this replica has lost the lock
    return receipt;
  }
}
