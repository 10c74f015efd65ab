package dev.incumbent.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
class ChildProcessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempDir Path directory;
  private final Watchdog watchdog = new Watchdog();
  private final List<String> lines = new ArrayList<>();

  @AfterEach
  void killChildren() {
    watchdog.close();
  }

  private ChildProcess start(String... command) {
    Path errors = directory.resolve("errors");
    return ChildProcess.start(
        "child", List.of(command), Map.of("GIVEN", "it"), errors, watchdog, lines::add);
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean() && System.nanoTime() < deadline) {
      Thread.sleep(1);
    }
    assertThat(condition.getAsBoolean()).isTrue();
  }

  @Test
  void pausesAndResumes() throws InterruptedException {
    ChildProcess sleeping = start("sleep", "60");

    sleeping.signal("STOP");
    assertThat(sleeping.isStopped()).isTrue();
    sleeping.signal("CONT");
    await(() -> !sleeping.isStopped());
    assertThat(sleeping.isAlive()).isTrue();
  }

  @Test
  void deliversTheLinesThatAreUnreadAtACrash() throws Exception {
    Path printed = directory.resolve("printed");
    String script = "echo first; read line; echo last; : >\"$0\"; exec sleep 60";
    CompletableFuture<Void> reading = new CompletableFuture<>();
    CompletableFuture<Void> crashed = new CompletableFuture<>();
    ChildProcess child =
        ChildProcess.start(
            "child",
            List.of("sh", "-c", script, printed.toString()),
            Map.of(),
            directory.resolve("errors"),
            watchdog,
            line -> {
              reading.complete(null);
              crashed.join();
              lines.add(line);
            });
    await(reading::isDone);
    child.say("");
    await(() -> Files.exists(printed));

    child.crash();
    crashed.complete(null);

    child.onSilence().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertThat(lines).containsExactly("first", "last");
  }

  @Test
  void ignoresSignalsAfterExit() throws InterruptedException {
    ChildProcess exited = start("true");
    assertThat(exited.awaitEnd(TIMEOUT)).isTrue();

    assertThatCode(() -> exited.signal("STOP")).doesNotThrowAnyException();
  }

  @Test
  void deliversOnlyCompleteLines() {
    start("sh", "-c", "printf 'given %s\\n\\n  ä\\ncut o' $GIVEN").onSilence().join();

    assertThat(lines).containsExactly("given it", "", "  ä");
  }

  @Test
  void watchdogKillsEvenAPausedProcess() throws InterruptedException {
    ChildProcess sleeping = start("sleep", "60");
    sleeping.signal("STOP");

    watchdog.close();

    assertThat(sleeping.awaitEnd(TIMEOUT)).isTrue();
  }
}
