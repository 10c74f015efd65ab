package dev.incumbent.core.records.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.StoreCapabilities;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Public, because {@code StoreMutationsTest} runs it. It has one event per nanosecond. */
public class ServerChangesTest {
  private final RecordStep step =
      new RecordStep(
          () -> 0,
          new StoreCapabilities(false, Duration.ofMillis(100), Duration.ofSeconds(1)),
          new ClockReading(0, 0));
  private final ServerChanges changes = new ServerChanges(step);

  @Test
  void s2_datesAChangeFromTheFirstReplyOfTheNewServer() {
    reply(1, "A", 0);

    assertThat(reply(2, "B", 1)).isEqualTo(2);
    assertThat(reply(3, "B", 2)).isEqualTo(2);
  }

  @Test
  void s2_aFormerServersLateReplyDoesNotDateItsReturn() {
    reply(1, "A", 0);
    reply(2, "B", 1);
    reply(3, "A", 1);
    reply(4, "A", 1);

    assertThat(reply(5, "A", 4)).isEqualTo(5);
    assertThat(reply(6, "A", 5)).isEqualTo(5);
  }

  private long reply(long at, String server, long sent) {
    step.begin(new ClockReading(at, 0));
    changes.replied(new ElectionName("e"), Optional.of(server), sent);
    return changes.sinceNanos();
  }
}
