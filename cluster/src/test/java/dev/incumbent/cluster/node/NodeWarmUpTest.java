package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(60)
final class NodeWarmUpTest {
  @TempDir Path folder;

  @Test
  void leavesNothingBehindWhenItIsStopped() throws Exception {
    NodeWarmUp rehearsal = new NodeWarmUp(folder, () -> true);
    Thread running = new Thread(rehearsal::run);
    running.start();
    while (!Files.exists(folder.resolve("rehearsal"))) {
      Thread.sleep(1);
    }

    rehearsal.stop().get(30, TimeUnit.SECONDS);

    assertThat(folder).isEmptyDirectory();
    running.join();
  }

  @Test
  void doesNothingOnABusyMachineAndStopsAtOnce() throws Exception {
    CountDownLatch looked = new CountDownLatch(1);
    NodeWarmUp rehearsal =
        new NodeWarmUp(
            folder,
            () -> {
              looked.countDown();
              return false;
            });
    Thread running = new Thread(rehearsal::run);
    running.start();
    looked.await();

    rehearsal.stop().get(30, TimeUnit.SECONDS);

    assertThat(folder).isEmptyDirectory();
    running.join();
  }
}
