package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("cluster")
@Isolated("it looks for threads that are left")
final class EngineWarmUpTest {
  @TempDir Path directory;

  @Test
  @Timeout(60)
  void leavesNothingBehind() throws IOException, InterruptedException {
    Path stage = directory.resolve("rehearsal");
    Files.createDirectories(stage);
    Files.writeString(stage.resolve("left"), "by a process that was killed meanwhile");

    new EngineWarmUp(stage).run();

    assertThat(directory).isEmptyDirectory();
    // A thread says that it is done a moment before it ends.
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().contains("warmup-")) {
        thread.join(5_000);
      }
    }
    assertThat(Thread.getAllStackTraces().keySet())
        .extracting(Thread::getName)
        .noneMatch(name -> name.contains("warmup-"));
  }
}
