package dev.incumbent.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.history.History;
import dev.incumbent.history.HistoryEvent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
class RecoveryTest {
  private static final Duration TTL = Duration.ofSeconds(2);
  private static final Duration SETTLING = Duration.ofSeconds(6);

  /** A node that replays a long log leads late, so the sessions of dead clients expire late too. */
  @Test
  void i12_startsSettlingTimeAtFirstWriteAfterFault(@TempDir Path directory) throws Exception {
    try (RunRecorder recorder = new RunRecorder(directory.resolve("history"))) {
      Recovery recovery = new Recovery(recorder, TTL);
      long startNanos = System.nanoTime();
      FutureTask<Long> recoveryMillis =
          new FutureTask<>(
              () -> recovery.awaitAfter(Map.of("a crash", List.of("c1")), Map.of(), startNanos));
      new Thread(recoveryMillis).start();
      while (recorder.events().isEmpty()) {
        Thread.sleep(1);
      }

      long written = System.nanoTime();
      recorder.receive("c2.1", "call\t1\tkey-value\tcounter\t5\tc2.1#1");
      recorder.receive("c2.1", "done\t1\tOK\t1");

      assertThat(recoveryMillis.get()).isNotNegative();
      long returned = System.nanoTime();
      assertThat(new History(recorder.events()).all(HistoryEvent.Disturbed.class))
          .singleElement()
          .satisfies(crash -> {
            assertThat(crash.whose()).containsExactly("c1");
            assertThat(crash.fromNanos()).isEqualTo(startNanos);
            assertThat(crash.toNanos() - SETTLING.toNanos()).isBetween(written, returned);
          });
    }
  }
}
