package dev.incumbent.examples.quarkus;

import io.quarkus.hibernate.orm.panache.PanacheEntityBase;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** A balance. Only the lock keeps concurrent deposits from overwriting each other. */
@Entity
public class Account extends PanacheEntityBase {
  @Id public long id;

  public long balance;
}
