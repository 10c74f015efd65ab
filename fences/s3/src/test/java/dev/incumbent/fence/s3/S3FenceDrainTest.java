package dev.incumbent.fence.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.s3.RequestProxy;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.testing.DrainedWriteContract;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

@Tag("s3")
final class S3FenceDrainTest extends DrainedWriteContract {
  private S3Scope scope;
  private RequestProxy proxy;
  private S3Fence fence;

  @BeforeEach
  void open() throws IOException {
    scope = new S3Scope();
    proxy = scope.closedLater(new RequestProxy(scope.server.port()));
    fence = scope.open("candidate", proxy.port());
  }

  @AfterEach
  void close() throws Exception {
    scope.close();
  }

  @Override
  protected void claim(Claim claim) {
    fence.create(claim.space());
    fence.claim(claim);
  }

  @Override
  protected void writeUnanswered(WriterIdentity writer) {
    proxy.stallNextPut(() -> {});
    fence.as(writer).update(_ -> "unanswered".getBytes(UTF_8));
  }

  @Override
  protected void writeCheckpoint(WriterIdentity writer) {
    fence.as(writer).update(_ -> "checkpoint".getBytes(UTF_8));
    assertThat(scope.lines()).containsExactly("checkpoint");
  }
}
