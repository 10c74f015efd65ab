package dev.incumbent.cluster.engine;

import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
class StuckApplyTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replacesALeaderThatAppliesNothing(boolean entriesArrive, @TempDir Path directory) {
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    try (EngineCluster cluster = new EngineCluster(directory, 3).steady().startAll()) {
      EngineCluster.Node stuck = cluster.leader();
      stuck.machine().beforeApply(resumed::join);
      var clients = Executors.newSingleThreadScheduledExecutor();
      try {
        var _ =
            clients.scheduleWithFixedDelay(
                () -> stuck.engine().submit(new byte[] {'a'}),
                0,
                entriesArrive ? 100 : Integer.MAX_VALUE,
                TimeUnit.MILLISECONDS);
        Await.until("another node leads", () -> !cluster.leader().id().equals(stuck.id()));
        cluster.write("b");
      } finally {
        clients.shutdown();
        resumed.complete(null);
      }
      Await.until("it catches up", () -> stuck.machine().texts().contains("b"));
    }
  }
}
