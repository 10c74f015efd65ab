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
  @TempDir Path directory;

  @Test
  void leavesNothingBehindWhenItIsStopped() throws Exception {
    NodeWarmUp warmUp = new NodeWarmUp(directory, () -> true);
    Thread running = new Thread(warmUp::run);
    running.start();
    while (!Files.exists(directory.resolve("rehearsal"))) {
      Thread.sleep(1);
    }

    warmUp.stop().get(30, TimeUnit.SECONDS);

    assertThat(directory).isEmptyDirectory();
    running.join();
  }

  @Test
  void doesNothingOnABusyMachineAndStopsImmediately() throws Exception {
    CountDownLatch looked = new CountDownLatch(1);
    NodeWarmUp warmUp =
        new NodeWarmUp(
            directory,
            () -> {
              looked.countDown();
              return false;
            });
    Thread running = new Thread(warmUp::run);
    running.start();
    looked.await();

    warmUp.stop().get(30, TimeUnit.SECONDS);

    assertThat(directory).isEmptyDirectory();
    running.join();
  }
}
