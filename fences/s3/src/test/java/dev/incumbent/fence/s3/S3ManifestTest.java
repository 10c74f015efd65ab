package dev.incumbent.fence.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.coordinators.s3.MinioServer;
import dev.incumbent.coordinators.s3.RequestProxy;
import dev.incumbent.coordinators.s3.S3Server;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.kit.fence.TestClaims;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/** The manual's recipe for objects that are too large for the fence. */
@Tag("s3")
final class S3ManifestTest {
  private final String bucket = S3Server.BUCKET;

  // docs begin
  void publish(S3Client s3, FencedObject manifest, long token, Path file) {
    String key = "data/" + token + "/" + UUID.randomUUID();
    s3.putObject(it -> it.bucket(bucket).key(key), file);
    manifest.replace(key.getBytes(UTF_8));
    var all = s3.listObjectsV2Paginator(it -> it.bucket(bucket).prefix("data/"));
    for (var old : all.contents()) {
      if (Long.parseLong(old.key().split("/", -1)[1]) < token) {
        s3.deleteObject(it -> it.bucket(bucket).key(old.key()));
      }
    }
  }

  // docs end

  @Test
  void isTheExampleInTheManual() throws IOException {
    String source =
        Files.readString(Path.of("src/test/java/dev/incumbent/fence/s3/S3ManifestTest.java"));
    String example = source.split("// docs (begin|end)\n", -1)[1].stripTrailing().stripIndent();
    assertThat(Path.of("../../docs/coordinators/s3.md")).content().contains(example);
  }

  @Test
  void keepsTheSuccessorsObjectWhenALeaderPausesBeforeItDeletes(@TempDir Path directory)
      throws IOException {
    byte[] large = new byte[S3Fence.MAX_CONTENT_BYTES + 1];
    Path file = Files.write(directory.resolve("large"), large);
    Path small = Files.write(directory.resolve("small"), new byte[1]);
    try (S3Scope scope = new S3Scope(MinioServer.shared())) {
      S3Client s3 = scope.server.admin();
      S3Fence fence = scope.fence;
      fence.create(TestClaims.SPACE);
      fence.claim(TestClaims.of(1));
      publish(s3, fence.as(TestClaims.writer(1)), 1, small);
      fence.claim(TestClaims.of(2));
      RequestProxy.Quirk overtaken =
          (head, server) -> {
            if (head.contains("list-type")) {
              fence.claim(TestClaims.of(3));
              publish(s3, fence.as(TestClaims.writer(3)), 3, file);
            }
            return server.send();
          };
      int port = scope.closedLater(new RequestProxy(scope.server.port(), overtaken)).port();
      S3Client paused = scope.closedLater(S3Server.client("candidate", port).build());
      publish(paused, fence.as(TestClaims.writer(2)), 2, small);

      String key = new String(fence.read(), UTF_8);
      assertThat(scope.server.keys("data/")).containsExactly(key);
      assertThatThrownBy(() -> publish(s3, fence.as(TestClaims.writer(2)), 2, small))
          .isInstanceOf(StaleTokenException.class);
      assertThat(fence.read()).asString().isEqualTo(key);
      assertThat(scope.server.get(key)).hasSameSizeAs(large);
    }
  }
}
