package trail;

import io.quarkus.hibernate.orm.panache.PanacheEntityBase;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.UUID;

/** An entity of the second persistence unit. */
@Entity
public class Trail extends PanacheEntityBase {
  @Id public UUID id = UUID.randomUUID();
}
