package dev.incumbent.coordinators.redis;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.store.StoreUnderTest;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** Opens stores for tests. */
final class RedisStores {
  static final ElectionName ORDERS = new ElectionName("orders");

  private RedisStores() {}

  static RedisAddress address(String uri, Map<String, String> environment) {
    return RedisAddress.of("coordinator", CoordinatorUri.of(uri), environment);
  }

  static RedisLeaseStore open(String uri) {
    return open(uri, Map.of());
  }

  static RedisLeaseStore open(String uri, Map<String, String> environment) {
    return new RedisLeaseStore(address(uri, environment), Duration.ofSeconds(30));
  }

  static StoredRecord record(long version) {
    return new StoredRecord(version, 1, "holder", Bytes.utf8("body"));
  }

  /** Each call uses a new prefix. */
  static StoreUnderTest underTest(RedisServer server) {
    String prefix = UUID.randomUUID().toString();
    return StoreUnderTest.at(
            server.port(),
            (port, timeout) ->
                new RedisLeaseStore(address(server.url(port) + "/" + prefix, Map.of()), timeout))
        .deletedBy(election -> server.call("DEL", prefix + ":election:" + election.value()))
        .damagedBy(election -> server.call("SET", prefix + ":election:" + election, "foreign"))
        .rotatedBy(
            () -> {
              String password = UUID.randomUUID().toString();
              server.call("ACL", "SETUSER", prefix, "reset", "on", "~*", "+@all", ">" + password);
              return password;
            },
            file ->
                (port, timeout) ->
                    new RedisLeaseStore(
                        address(
                            "redis://%s@127.0.0.1:%d/%1$s".formatted(prefix, port),
                            Map.of("INCUMBENT_REDIS_PASSWORD_FILE", file.toString())),
                        timeout));
  }
}
