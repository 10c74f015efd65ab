package dev.incumbent.examples.quarkus;

import io.quarkus.hibernate.orm.panache.PanacheEntityBase;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.UUID;

/** A row that the leader of the service writes every second. */
@Entity
public class Heartbeat extends PanacheEntityBase {
  @Id public UUID id = UUID.randomUUID();
  public long token;
}
