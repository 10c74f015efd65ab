package dev.incumbent.coordinators.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.incumbent.cli.released.Released;
import dev.incumbent.cli.released.ReleasedRecords;
import dev.incumbent.election.Coordinator;
import dev.incumbent.hosts.Ports;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;

/** S-1: the keys that released versions left in Redis come back whole. Scripts read them. */
@Tag("redis")
final class ReleasedRedisTest {
  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(names = "V0_3")
  void opensTheKeysOfAReleasedVersion(Released release) throws Exception {
    int port = Ports.free(1).getFirst();
    Path log = directory.resolve("log");
    String program = ServerProgram.REDIS.path().toString();
    Process server =
        new ProcessBuilder(program, "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
            .directory(directory.toFile())
            .redirectOutput(log.toFile())
            .start();
    try {
      Await.until("Redis starts", () -> Files.readString(log).contains("Ready to accept"));
      try (Jedis redis = new Jedis("127.0.0.1", port)) {
        ReleasedRecords.dump(release, "redis")
            .getAsJsonObject()
            .asMap()
            .forEach((key, value) -> load(redis, key, value));
      }
      try (Coordinator coordinator =
          Coordinators.connect("redis://127.0.0.1:" + port, ClientConfig.of("test"))) {
        ReleasedRecords.assertOpensWhole(release, "redis", coordinator);
      }
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  private static void load(Jedis redis, String key, JsonElement value) {
    if (value instanceof JsonObject hash) {
      for (Map.Entry<String, JsonElement> field : hash.entrySet()) {
        byte[] bytes = Base64.getDecoder().decode(field.getValue().getAsString());
        redis.hset(key.getBytes(UTF_8), field.getKey().getBytes(UTF_8), bytes);
      }
    } else if (value.isJsonArray()) {
      value.getAsJsonArray().forEach(member -> redis.zadd(key, 0, member.getAsString()));
    } else {
      redis.set(key, value.getAsString());
    }
  }
}
