package dev.incumbent.coordinators.s3;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;

/** The store against SeaweedFS. */
@Tag("s3")
final class S3StoreTest extends LeaseStoreKit {
  /** For direct connections. SeaweedFS delays a PUT by 2 s each time it meets another. */
  private static final Duration PATIENT = Duration.ofSeconds(40);

  @Override
  protected StoreUnderTest store() throws Exception {
    SeaweedServer server = SeaweedServer.shared();
    String prefix = UUID.randomUUID().toString();
    StoreUnderTest.Stores stores =
        (port, timeout) ->
            S3Stores.open(
                SeaweedServer.url("candidate", port, prefix),
                port == server.port() ? PATIENT : timeout);
    return StoreUnderTest.at(server.port(), stores)
        .deletedBy(election -> server.delete(S3Stores.key(prefix, election)))
        .damagedBy(election -> server.put(S3Stores.key(prefix, election), new byte[] {1}))
        .rotatedBy(
            server::rotate,
            file ->
                (port, timeout) ->
                    S3Stores.open(
                        SeaweedServer.url("", port, prefix)
                            .replace(":" + SeaweedServer.SECRET + "@", ""),
                        Map.of(
                            "AWS_ACCESS_KEY_ID",
                            "rotated",
                            "AWS_SECRET_ACCESS_KEY_FILE",
                            file.toString()),
                        timeout))
        .keepingIdleConnections();
  }
}
