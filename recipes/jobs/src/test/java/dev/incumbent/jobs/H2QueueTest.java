package dev.incumbent.jobs;

import java.util.UUID;
import org.junit.jupiter.api.Tag;

@Tag("h2")
@Tag("ci")
class H2QueueTest extends QueueContract {
  @Override
  String newDatabase() {
    return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;IGNORECASE=TRUE";
  }
}
