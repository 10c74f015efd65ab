package dev.incumbent.examples.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.test.FenceAudit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(
    properties = {
      "spring.datasource.url=jdbc:h2:mem:shop",
      "incumbent.coordinator=mem:${random.uuid}",
      "card.delay=0s",
      "orders.wait=1m"
    })
class CheckoutTest {
  @Autowired private DataSource database;
  @Autowired private Checkout checkout;
  @Autowired private Payments payments;

  @Test
  void recordsOneFencedPaymentForRepeatedRequests() throws InterruptedException {
    try (FenceAudit audit = FenceAudit.of(database)) {
      checkout.pay(42);
      checkout.pay(42);
      audit.assertAllWritesFenced();
    }
    assertThat(payments.count()).isOne();
  }
}
