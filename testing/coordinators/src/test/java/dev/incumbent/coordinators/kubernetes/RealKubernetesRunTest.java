package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.run.CrashContract;
import dev.incumbent.coordinators.run.RunnableJar;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Await;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("kubernetes")
final class RealKubernetesRunTest extends CrashContract {
  @Override
  protected StoreServer begin() throws Exception {
    return ApiServer.another();
  }

  @Test
  void showNamesAnotherElectorThatHoldsTheLease(@TempDir Path directory) throws Exception {
    ApiServer server = ApiServer.another();
    String namespace = server.cluster().newNamespace();
    try (KubernetesClient client = server.cluster().client();
        OtherElector theirs = new OtherElector(client, namespace, "scheduler-0", false)) {
      Await.answer(theirs.leads());
      String url = server.cluster().url(server.port(), namespace);
      RunnableJar.Answer shown =
          RunnableJar.run(
              directory, List.of(), "show", "orders", "--timeout=30s", "--coordinator", url);
      assertThat(shown.text()).contains("election 'orders' is held by 'scheduler-0'");
    } finally {
      server.stop();
    }
  }
}
