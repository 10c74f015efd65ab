package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** What a closed engine leaves in the process: nobody else may start a thread meanwhile. */
@Tag("cluster")
@Timeout(180)
@Isolated
class ProcessWideTest {
  @TempDir Path directory;

  @Test
  void closesTwiceAndLeavesNoThread() throws IOException {
    startAndClose("warm");
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    startAndClose("cold");
    Await.until("no thread is left", () -> left(before).isEmpty());
  }

  @Test
  void leavesTheApplicationsHandlerOfUncaughtExceptionsAlone() throws IOException {
    Thread.UncaughtExceptionHandler handler = (_, _) -> {};
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    Thread.setDefaultUncaughtExceptionHandler(handler);
    try {
      startAndClose("handler");
      assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(handler);
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }
  }

  private void startAndClose(String name) throws IOException {
    EngineCluster cluster = new EngineCluster(directory.resolve(name), 3).startAll();
    cluster.write("a");
    cluster.leader().engine().snapshot().toCompletableFuture().join();
    cluster.close();
    cluster.close();
  }

  private static Set<String> left(Set<Thread> before) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread))
        .map(Thread::getName)
        .collect(Collectors.toSet());
  }
}
