package dev.incumbent.coordinators.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.run.CrashContract;
import dev.incumbent.coordinators.run.RunnableJar;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("s3")
final class S3RunTest extends CrashContract {
  @Override
  protected StoreServer begin() throws Exception {
    return SeaweedServer.shared();
  }

  @Override
  protected String unusedUrl(StoreServer server) {
    return SeaweedServer.url("admin", server.port(), UUID.randomUUID().toString());
  }

  @Test
  void doctorWaitsOutAWriteLimit(@TempDir Path directory) throws Exception {
    SeaweedServer server = SeaweedServer.shared();
    try (RequestProxy proxy = new RequestProxy(server.port(), S3Quirks.limitsWrites())) {
      String url = SeaweedServer.url("admin", proxy.port(), UUID.randomUUID().toString());
      RunnableJar.Answer doctor =
          RunnableJar.run(directory, List.of(), "doctor", "--timeout", "30s", "--coordinator", url);
      assertThat(doctor.text()).containsPattern("ok +write").containsPattern("ok +atomicity");
    }
  }

  @Test
  void doctorFailsAServerWhoseConditionalWritesAreNotAtomic(@TempDir Path directory)
      throws Exception {
    SeaweedServer old = SeaweedServer.begin(ServerProgram.OLD_WEED);
    try {
      RunnableJar.Answer doctor =
          RunnableJar.run(directory, List.of(), "doctor", "--coordinator", old.url());
      assertThat(doctor.text()).containsPattern("FAIL +atomicity +several writers won");
      assertThat(doctor.exitCode()).isEqualTo(1);
    } finally {
      old.stop();
    }
  }
}
