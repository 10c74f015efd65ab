package dev.incumbent.examples.lock;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;

/** The table has no unique key on the order, which could hide a double payment. */
@Entity
class Payment {
  @Id
  @GeneratedValue(strategy = GenerationType.IDENTITY)
  long id;

  long orderId;
  String receipt = "";

  protected Payment() {}

  Payment(long orderId, String receipt) {
    this.orderId = orderId;
    this.receipt = receipt;
  }
}
