package dev.incumbent.examples.lock;

import java.util.Optional;
import org.springframework.data.repository.CrudRepository;

/** Each call is a transaction of its own. */
interface Payments extends CrudRepository<Payment, Long> {
  Optional<Payment> findByOrderId(long orderId);
}
