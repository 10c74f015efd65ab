package dev.incumbent.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import dev.incumbent.testing.ProcessSignals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps of the quick start, with real processes. */
@Tag("sqlite")
@Tag("ci")
final class QuickStartTest {
  private final List<Process> replicas = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stopReplicas() throws InterruptedException {
    for (Process replica : replicas) {
      replica.destroyForcibly().waitFor();
    }
  }

  @Test
  void theWriteOfAPausedLeaderIsRejected() throws Exception {
    Process first = start("first");
    awaitOutput("first", "paid with token 1");
    ProcessSignals.send("STOP", first.pid());
    start("second");
    awaitOutput("second", "paid with token 2");
    String before = output("first");

    ProcessSignals.send("CONT", first.pid());

    awaitOutput("first", "REJECTED: ");
    assertThat(output("first").substring(before.length())).doesNotContain("paid with token 1");
  }

  private Process start(String name) throws IOException {
    Process replica =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                QuickStart.class.getName())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name).toFile())
            .start();
    replicas.add(replica);
    return replica;
  }

  private void awaitOutput(String name, String text) {
    Await.until("'" + text + "' from " + name, () -> output(name).contains(text));
  }

  private String output(String name) throws IOException {
    return Files.readString(directory.resolve(name));
  }
}
