package dev.incumbent.fence.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.testing.ProcessSignals;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Controllers that are paused with SIGSTOP, one in a transaction and one in its claim. */
@Tag("kafka")
final class KafkaPauseTest {
  private static final long PAUSE_MILLIS = 15_000;

  private final List<Process> controllers = new ArrayList<>();

  @AfterEach
  void kill() {
    controllers.forEach(Process::destroyForcibly);
  }

  @Test
  void s3_rejectsControllersThatWakeAfter15SecondsAndKeepsTheTrueLeader() throws Exception {
    try (KafkaScope scope = new KafkaScope()) {
      KafkaFence<String, String> leader = scope.open();
      leader.create(TestClaims.SPACE);
      pauseIn(scope, 1, "transaction");
      pauseIn(scope, 2, "claim");

      leader.claim(TestClaims.of(3));
      scope.send(leader, 3, "during the pause");
      assertThat(scope.committedUpTo("during the pause")).containsExactly("during the pause");
      Thread.sleep(PAUSE_MILLIS);

      leader.transaction(
          TestClaims.writer(3),
          transaction -> {
            transaction.send(scope.record("while they wake")).get();
            for (Process controller : controllers) {
              ProcessSignals.send("CONT", controller.pid());
              controller.getOutputStream().close();
              assertThat(controller.inputReader().readLine()).isEqualTo("STALE_TOKEN");
            }
          });
      scope.send(leader, 3, "afterwards");
      assertThat(scope.committedUpTo("afterwards"))
          .containsExactly("during the pause", "while they wake", "afterwards");
    }
  }

  private void pauseIn(KafkaScope scope, long token, String where) throws Exception {
    String main = ControllerProcess.class.getName();
    String port = Integer.toString(scope.broker.port);
    Process controller =
        KafkaBroker.java(main, port, scope.fenceTopic, scope.data, Long.toString(token), where)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    controllers.add(controller);
    assertThat(controller.inputReader().readLine()).isEqualTo("ready");
    ProcessSignals.send("STOP", controller.pid());
  }
}
