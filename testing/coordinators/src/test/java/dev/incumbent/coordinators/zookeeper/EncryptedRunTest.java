package dev.incumbent.coordinators.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.run.RunnableJar;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** ZooKeeper's client speaks TLS by Netty, which the runnable jar has in the version of etcd's. */
@Tag("zookeeper")
@Timeout(300)
final class EncryptedRunTest {
  @TempDir Path folder;

  @Test
  void runsAJobOverAServerThatSpeaksTlsAlone() throws Exception {
    try (EncryptedServer server = EncryptedServer.begin(folder)) {
      String trusted = "-Dzookeeper.ssl.trustStore.location=" + server.certificate();
      String run =
          "run nightly --as anna --coordinator " + server.url("?tls=true") + " -- echo done";
      RunnableJar.Answer answer = RunnableJar.run(folder, List.of(trusted), run.split(" ", -1));
      assertThat(answer.text().lines()).contains("done", "incumbent: the command exited with 0");
      assertThat(answer.exitCode()).isZero();
    }
  }
}
