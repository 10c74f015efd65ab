package shop;

import io.quarkus.hibernate.orm.panache.PanacheEntityBase;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.UUID;

/** It has its id already, so the flush at the commit is its only statement. */
@Entity
public class Note extends PanacheEntityBase {
  @Id public UUID id = UUID.randomUUID();
}
