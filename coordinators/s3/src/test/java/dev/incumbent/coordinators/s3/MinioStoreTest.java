package dev.incumbent.coordinators.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The store against MinIO, which closes a connection after each 412. */
@Tag("s3")
final class MinioStoreTest extends LeaseStoreKit {
  private static final Duration PATIENT = Duration.ofSeconds(40);

  @Override
  protected StoreUnderTest store() throws Exception {
    MinioServer server = MinioServer.shared();
    String prefix = UUID.randomUUID().toString();
    StoreUnderTest.Stores stores =
        (port, timeout) ->
            S3Stores.open(
                S3Server.url("candidate", port, prefix), port == server.port() ? PATIENT : timeout);
    return StoreUnderTest.at(server.port(), stores)
        .deletedBy(election -> server.delete(S3Stores.key(prefix, election)))
        .keepingIdleConnections();
  }

  @Test
  void passesTheAtomicityCheck() throws Exception {
    String url =
        S3Server.url("candidate", MinioServer.shared().port(), UUID.randomUUID().toString());
    try (S3LeaseStore store = S3Stores.open(url, PATIENT)) {
      var held = store.inspect().atomicity().orElseThrow();
      assertThat(held.atomic()).as(held.detail()).contains(true);
    }
  }

  @ParameterizedTest
  @CsvSource({"'',", "&sse=AES256, AES256", "&kms-key=tests, aws:kms"})
  void encryptsEveryObjectAsTheUriSays(String settings, String algorithm) throws Exception {
    MinioServer server = MinioServer.shared();
    String prefix = UUID.randomUUID().toString();
    String url = S3Server.url("candidate", server.port(), prefix) + settings;
    try (S3LeaseStore store = S3Stores.open(url, PATIENT)) {
      for (long version = 0; version < 2; version++) {
        StoredRecord next = new StoredRecord(version + 1, 1, "anna", Bytes.EMPTY);
        assertThat(store.compareAndSet(new ElectionName("orders"), version, next)).isTrue();
      }
    }
    assertThat(server.keys(prefix))
        .as("the id, the probe and the record")
        .map(key -> server.admin().headObject(it -> it.bucket(S3Server.BUCKET).key(key)))
        .map(it -> it.serverSideEncryptionAsString())
        .containsExactly(algorithm, algorithm, algorithm);
  }
}
