package dev.incumbent.fence.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.testing.DrainedWriteContract;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("http")
final class HttpFenceDrainTest extends DrainedWriteContract {
  private final CompletableFuture<FencingResponse> late = new CompletableFuture<>();
  private FileService service;

  @BeforeEach
  void startService(@TempDir Path root) throws IOException {
    service = new FileService(root);
    service.route("/silent", _ -> late.join());
    service.route("/checkpoint", _ -> new FencingResponse(204, Map.of(), ""));
  }

  @AfterEach
  void stopService() {
    late.complete(new FencingResponse(204, Map.of(), ""));
    service.close();
  }

  /** The two routes check no token, so this only opens a connection. */
  @Override
  protected void claim(Claim claim) throws Exception {
    writeCheckpoint(WriterIdentity.of(claim));
  }

  @Override
  protected void writeUnanswered(WriterIdentity writer) throws Exception {
    var _ = send(writer, "/silent");
  }

  @Override
  protected void writeCheckpoint(WriterIdentity writer) throws Exception {
    assertThat(send(writer, "/checkpoint")).isEqualTo(204);
  }

  private int send(WriterIdentity writer, String path) throws InterruptedException {
    var request = service.post(path, "state", new byte[1]);
    return service.fence.send(writer, request, BodyHandlers.discarding()).statusCode();
  }
}
