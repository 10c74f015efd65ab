package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import org.junit.jupiter.api.Test;

final class TakeoverWarmUpTest {
  /** Nothing else would notice if a change of the protocol made it stop early. */
  @Test
  void replacesACrashedLeaderAndReportsThePromotion() {
    RecordState record =
        RecordState.decode(
            new ElectionName("warm-up"), new TakeoverWarmUp().run().orElseThrow().body());

    assertThat(record.endOf(new FencingToken(1))).contains(EndReason.CRASHED);
    assertThat(record.lastToken()).isEqualTo(2);
    assertThat(record.hasAnswer(new SessionId(2, 2), 2)).isTrue();
  }
}
