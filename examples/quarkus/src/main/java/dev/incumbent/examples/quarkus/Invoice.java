package dev.incumbent.examples.quarkus;

import io.quarkus.hibernate.orm.panache.PanacheEntityBase;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A row for one instant of the job. */
@Entity
public class Invoice extends PanacheEntityBase {
  @Id public UUID id = UUID.randomUUID();
  public @Nullable Instant period;
}
