package dev.incumbent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class LogQueueTest {
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final LogQueue queue = new LogQueue(new PrintStream(written, false, UTF_8));
  private final Thread writer = new Thread(queue::writeLines);

  @AfterEach
  void stop() {
    writer.interrupt();
  }

  @Test
  void dropsTheOldestLinesAndCountsThem() {
    int kept = LogQueue.MAX_BYTES / 128;
    List<String> lines = IntStream.range(0, kept + 500).mapToObj("%0127d"::formatted).toList();
    PrintStream stream = queue.stream(Duration.ofMillis(200));
    lines.forEach(line -> stream.print(line + "\n"));

    writer.start();
    queue.awaitWritten(System.nanoTime() + TimeUnit.MINUTES.toNanos(1));

    List<String> read = written.toString(UTF_8).lines().toList();
    assertThat(read.getFirst()).contains("WARNING", "dropped 500 log lines");
    assertThat(read.subList(1, read.size())).isEqualTo(lines.subList(500, lines.size()));
  }

  @Test
  void aMessageWaitsForItsLineEvenIfInterrupted() {
    writer.start();
    queue.stream(Duration.ZERO).println("first");
    Thread.currentThread().interrupt();

    queue.stream(Duration.ofMinutes(1)).println("später");

    assertThat(Thread.interrupted()).isTrue();
    assertThat(written.toString(UTF_8).lines()).containsExactly("first", "später");
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aServersMessageDoesNotWaitForItsLine() {
    PrintStream messages = queue.stream(Duration.ofHours(1));
    queue.stopKeepingOrder();

    messages.println("granted");

    writer.start();
    queue.awaitWritten(System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
    assertThat(written.toString(UTF_8).lines()).containsExactly("granted");
  }

  @Test
  @Tag("cli")
  void aServerStartsAndExitsWhileItsStandardErrorIsFull(@TempDir Path directory) throws Exception {
    List<Integer> ports = Ports.free(2);
    Path out = directory.resolve("out");
    Process server =
        new ProcessBuilder(
                "sh",
                "-c",
                "timeout 2 cat /dev/zero >&2; exec \"$@\"",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "server",
                "--verbose",
                "--bootstrap",
                "--listen=127.0.0.1:" + ports.get(0),
                "--raft-port=" + ports.get(1),
                "--data=" + directory.resolve("data"))
            .redirectOutput(out.toFile())
            .start();
    try {
      Await.until("it prints its result", () -> out.toFile().length() > 0);
      // Process.destroy would close the pipe.
      server.toHandle().destroy();

      assertThat(server.waitFor()).isZero();
      assertThat(Files.readString(out)).contains("ready");
    } finally {
      server.destroyForcibly();
    }
  }
}
