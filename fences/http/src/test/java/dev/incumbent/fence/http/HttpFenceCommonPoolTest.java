package dev.incumbent.fence.http;

import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.testing.BlockedCommonPool;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("http")
final class HttpFenceCommonPoolTest {
  @Test
  void l9_claimsWhileTheCommonPoolIsBlocked(@TempDir Path directory) throws Exception {
    try (FileService service = new FileService(directory)) {
      BlockedCommonPool.assertPasses(Claims.class, service.uri("/fence").toString());
    }
  }

  static final class Claims implements BlockedCommonPool.Scenario {
    @Override
    public void run(List<String> arguments) throws Exception {
      HttpFence fence = HttpFence.of(HttpClient.newHttpClient(), URI.create(arguments.getFirst()));
      fence.claim(TestClaims.of(1));
      fence.claim(TestClaims.of(2));
    }
  }
}
