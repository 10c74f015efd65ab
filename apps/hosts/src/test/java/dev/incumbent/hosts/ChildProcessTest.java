package dev.incumbent.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
class ChildProcessTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  @TempDir Path directory;
  private final Watchdog watchdog = new Watchdog();
  private final List<String> lines = new ArrayList<>();

  @AfterEach
  void endAll() {
    watchdog.close();
  }

  private ChildProcess start(String... command) {
    Path errors = directory.resolve("errors");
    return ChildProcess.start(
        "child", List.of(command), Map.of("GIVEN", "it"), errors, watchdog, lines::add);
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean() && System.nanoTime() < deadline) {
      Thread.sleep(1);
    }
    assertThat(condition.getAsBoolean()).isTrue();
  }

  @Test
  void stopsAndGoesOn() throws InterruptedException {
    ChildProcess sleeping = start("sleep", "60");

    sleeping.signal("STOP");
    await(sleeping::isStopped);
    sleeping.signal("CONT");
    await(() -> !sleeping.isStopped());
    assertThat(sleeping.isAlive()).isTrue();
  }

  @Test
  void takesNoSignalOnceItHasEnded() throws InterruptedException {
    ChildProcess ended = start("true");
    assertThat(ended.awaitEnd(PATIENCE)).isTrue();

    assertThatCode(() -> ended.signal("STOP")).doesNotThrowAnyException();
  }

  @Test
  void handsOnWholeLinesOnly() {
    start("sh", "-c", "printf 'given %s\\n\\n  ä\\ncut o' $GIVEN").onSilence().join();

    assertThat(lines).containsExactly("given it", "", "  ä");
  }

  @Test
  void endsWithItsWatchdogAlsoWhenStopped() throws InterruptedException {
    ChildProcess sleeping = start("sleep", "60");
    sleeping.signal("STOP");

    watchdog.close();

    assertThat(sleeping.awaitEnd(PATIENCE)).isTrue();
  }
}
