package dev.incumbent.examples.quarkus;

import io.quarkus.hibernate.orm.panache.PanacheEntityBase;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.UUID;

/** A row for a paid order. Only the lock keeps an order from having two. */
@Entity
public class Payment extends PanacheEntityBase {
  @Id public UUID id = UUID.randomUUID();

  @Column(name = "order_id")
  public long orderId;
}
