package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.frameworks.Database.Hold;
import dev.incumbent.frameworks.Database.Session;
import org.junit.jupiter.api.Test;

final class MicronautTest extends FrameworkContract {
  MicronautTest() {
    super("micronaut", "micronaut.jar");
  }

  @Test
  void rejectsThePausedScheduledMethodsWrite() throws Exception {
    Replica leader = start("a");
    database.awaitNewRow("reminder");
    start("b");
    String transaction;
    try (Hold hold = database.hold("reminder")) {
      Session writer = hold.awaitWriter();
      assertThat(writer.replica()).isEqualTo("a");
      leader.signal("STOP");
      hold.release();
      transaction = writer.awaitTransaction();
    }
    database.awaitNewRow("reminder");
    leader.signal("CONT");

    assertThat(database.awaitOutcome(transaction)).isEqualTo("aborted");
  }
}
