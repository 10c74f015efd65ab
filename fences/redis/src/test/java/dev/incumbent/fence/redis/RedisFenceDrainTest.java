package dev.incumbent.fence.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.redis.RedisServer;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.testing.DrainedWriteContract;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("redis")
final class RedisFenceDrainTest extends DrainedWriteContract {
  @RegisterExtension static final RedisServer SERVER = new RedisServer(ServerProgram.REDIS);

  private final String scope = UUID.randomUUID().toString();
  private TcpProxy proxy;
  private RedisFence fence;

  @BeforeEach
  void open() throws IOException {
    proxy = new TcpProxy(SERVER.port());
    var settings = new FenceSettings(new TreeMap<>(), Map.of(), Duration.ofSeconds(30));
    fence = RedisFence.of(SERVER.url(proxy.port()) + "/" + scope, settings);
  }

  @AfterEach
  void close() {
    fence.close();
    proxy.close();
  }

  @Override
  protected void claim(Claim claim) {
    fence.create(claim.space());
    fence.claim(claim);
  }

  @Override
  protected void writeUnanswered(WriterIdentity writer) {
    proxy.swallowRepliesTo("unanswered");
    try {
      fence.as(writer).call("SET", scope + ":state", "unanswered");
    } finally {
      proxy.mend();
    }
  }

  @Override
  protected void writeCheckpoint(WriterIdentity writer) {
    fence.as(writer).call("SET", scope + ":state", "checkpoint");
    assertThat(SERVER.text("GET", scope + ":state")).isEqualTo("checkpoint");
  }
}
