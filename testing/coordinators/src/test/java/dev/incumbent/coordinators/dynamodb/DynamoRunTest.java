package dev.incumbent.coordinators.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.run.CrashContract;
import dev.incumbent.coordinators.run.RunnableJar;
import dev.incumbent.kit.store.StoreServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("dynamodb")
final class DynamoRunTest extends CrashContract {
  @Override
  protected StoreServer begin() throws Exception {
    return DynaliteServer.begin();
  }

  @Test
  void doctorDoesNotBlameTheLoginForAMissingTable(@TempDir Path directory) throws Exception {
    String url = DynaliteServer.url(DynaliteServer.shared().port(), "missing", "test");
    RunnableJar.Answer doctor =
        RunnableJar.run(directory, List.of(), "doctor", "--coordinator", url);
    assertThat(doctor.exitCode()).as(doctor.text()).isEqualTo(1);
    assertThat(doctor.text())
        .containsPattern("FAIL +reachable .*create-table.*\nskip +login")
        .doesNotContain("password");
  }
}
