package dev.incumbent.coordinators.consul;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import dev.incumbent.testing.Await;
import java.net.URI;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Records in a real Consul, each place a prefix of its own. */
@Tag("consul")
final class ConsulStoreTest extends LeaseStoreKit {
  private static ConsulServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = ConsulServer.begin(ConsulAccessTest.ACLS.replace("deny", "allow"));
  }

  @AfterAll
  static void end() throws Exception {
    if (server != null) {
      server.stop();
    }
  }

  @Override
  protected StoreUnderTest store() {
    String prefix = UUID.randomUUID().toString();
    return StoreUnderTest.at(
            server.port(), (port, callTimeout) -> Stores.open(port, prefix, callTimeout))
        .deletedBy(election -> server.delete(prefix, election))
        .damagedBy(election -> server.damage(prefix, election))
        .rotatedBy(
            () -> rotate(prefix),
            file ->
                (port, callTimeout) ->
                    new ConsulLeaseStore(
                        ConsulAddress.of(
                            URI.create("consul://127.0.0.1:" + port + "/" + prefix),
                            Map.of(ConsulProvider.TOKEN_FILE, file.toString())),
                        callTimeout));
  }

  /** Anonymous requests are allowed, but those with a deleted token are not. */
  private static String rotate(String accessor) throws Exception {
    String secret = UUID.randomUUID().toString();
    String token = "{\"AccessorID\": \"%s\", \"SecretID\": \"%s\"}".formatted(accessor, secret);
    server.call("DELETE", "/v1/acl/token/" + accessor, "");
    Await.until(() -> server.call("PUT", "/v1/acl/token", token).status() == 200);
    return secret;
  }
}
