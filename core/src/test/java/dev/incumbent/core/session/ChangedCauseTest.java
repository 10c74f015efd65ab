package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lease.LeaseTimings;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** S-10: the health follows the cause of an outage, on the built-in cluster and on a store. */
final class ChangedCauseTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void s10_reportsEachLastingCauseOnce(boolean cluster) {
    ClientRig rig = client(cluster);
    refuseFor20Seconds(rig, _ -> "could not connect");
    refuseFor20Seconds(rig, _ -> "untrusted certificate");
    rig.advance(20_000);
    assertThat(rig.acted(ClientAction.Availability.class))
        .satisfiesExactly(
            it -> assertThat(it.why()).endsWith("could not connect"),
            it -> assertThat(it.why()).endsWith("untrusted certificate"),
            it -> assertThat(it.why()).endsWith(cluster ? "no response" : "is not responding"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void s10_limitsTheRateOfACauseThatAlwaysDiffers(boolean cluster) {
    ClientRig rig = client(cluster);
    refuseFor20Seconds(rig, attempt -> "attempt " + attempt);
    assertThat(rig.acted(ClientAction.Availability.class)).hasSize(5);
  }

  private static ClientRig client(boolean cluster) {
    return new ClientRig(
        new ClientSettings(
            LeaseTimings.defaults(),
            "rig",
            List.of(A),
            OptionalLong.empty(),
            OptionalLong.empty(),
            cluster),
        7);
  }

  private static void refuseFor20Seconds(ClientRig rig, IntFunction<String> why) {
    for (int i = 0; i < 200; i++) {
      rig.receive(A, new ServerMessage.Refused(Failure.of(FailureCode.UNAVAILABLE, why.apply(i))));
      rig.advance(100);
    }
  }
}
