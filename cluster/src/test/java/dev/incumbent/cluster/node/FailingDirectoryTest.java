package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Coordinator;
import dev.incumbent.error.RejectedException;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose data directory is damaged, or whose disk hangs. */
@Tag("cluster")
@Timeout(180)
class FailingDirectoryTest {
  @TempDir Path directory;

  @Test
  void s11_aStartThatFailsLeavesNoMarkAndTheRepairedNodeReturns() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.startAll(true);
      Await.until(() -> Await.answer(cluster.node(0).status()).orElseThrow().lastCommitted() >= 0);
      cluster.stop(0);
      Path starts = cluster.folder(0).resolve("starts");
      String marks = Files.readString(starts);
      List<Path> logs = logFiles(cluster.folder(0));
      for (Path log : logs) {
        Files.move(log, directory.resolve(log.getFileName()));
      }

      Node damaged = cluster.start(0, false);
      assertThatThrownBy(() -> damaged.awaitReady(TestCluster.BOUND))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("had committed entry");
      try (Coordinator own = damaged.connect(ClientConfig.of("own"));
          Coordinator other = cluster.node(1).connect(ClientConfig.of("other"))) {
        Await.until("the other nodes serve its client", () -> own.health().canLead());
        assertThat(own.problems())
            .singleElement()
            .asString()
            .contains("FAILING", damaged.address(), "had committed entry");
        assertThat(other.problems()).isEmpty();
      }
      int port = cluster.config(0).build().listen().port();
      try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        assertThatThrownBy(() -> cluster.start(0, false))
            .hasMessageContaining(":" + taken.getLocalPort());
      }

      assertThat(starts).hasContent(marks);
      for (Path log : logs) {
        Files.move(directory.resolve(log.getFileName()), log);
      }
      cluster.start(0, false);
      cluster.awaitReady();
    }
  }

  private static List<Path> logFiles(Path data) throws Exception {
    try (Stream<Path> files = Files.walk(data)) {
      return files.filter(it -> it.getFileName().toString().startsWith("log_")).toList();
    }
  }

  /** A named pipe without a reader blocks its writer, as a hanging disk does. */
  @Test
  void connectsAndClosesWhileAWriteOfTheMarksHangs() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.startAll(true);
      Node node = cluster.node(0);
      Path pipe = cluster.folder(0).resolve("peers.tmp");
      Await.until(() -> new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor() == 0);
      Await.until("the write hangs", FailingDirectoryTest::isOpeningAFileForAMark);
      try {
        Await.answer(
            CompletableFuture.runAsync(
                () -> {
                  node.connect(ClientConfig.of("app")).close();
                  assertThat(node.cluster()).isPresent();
                  node.close();
                },
                task -> new Thread(task).start()));
      } finally {
        FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE).close();
      }
    }
  }

  /** Twice, a moment apart: any other write of a mark has ended by then. */
  private static boolean isOpeningAFileForAMark() throws InterruptedException {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (opensAFileForAMark(thread)) {
        Thread.sleep(200);
        return opensAFileForAMark(thread);
      }
    }
    return false;
  }

  private static boolean opensAFileForAMark(Thread thread) {
    StackTraceElement[] stack = thread.getStackTrace();
    return Stream.of(stack).anyMatch(it -> it.getMethodName().equals("storeStartOf"))
        && stack[0].getMethodName().startsWith("open");
  }
}
