package dev.incumbent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.doctor.Finding.Grade;
import dev.incumbent.hosts.Ports;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Kafka fence's own tests read the number of replicas from real brokers. */
final class ReplicaCheckTest {
  @Test
  void warnsOfOneReplicaAndFailsWithoutTheTopic() {
    assertThat(ReplicaCheck.judge("f", OptionalInt.of(2)).grade()).isEqualTo(Grade.OK);
    assertThat(ReplicaCheck.judge("f", OptionalInt.of(1)).text())
        .containsPattern("WARN +replicas +fence topic 'f' has one replica");
    assertThat(ReplicaCheck.judge("f", OptionalInt.empty()).grade()).isEqualTo(Grade.FAIL);
  }

  @Test
  @Tag("cli")
  void reportsBrokersThatDoNotAnswer() {
    String nobody = "127.0.0.1:" + Ports.free(1).getFirst();
    String fence = "kafka://" + nobody + "/orders";
    CommandLineRun run =
        CommandLineRun.at("incumbent://" + nobody, "doctor", "--fence", fence, "--timeout", "1s");
    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.NO);
    assertThat(run.out()).containsPattern("FAIL +replicas +cannot read fence topic 'orders'");
  }
}
