package dev.incumbent.coordinators.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import dev.incumbent.store.StoredRecord;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;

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
        .damagedBy(election -> server.put(S3Stores.key(prefix, election), new byte[] {1}))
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

  @Test
  void theIdleTimeoutUnlocksTheRecordOfAWriterThatVanishedInAPut() throws Exception {
    MinioServer server = MinioServer.shared();
    String prefix = UUID.randomUUID().toString();
    ElectionName orders = new ElectionName("orders");
    String url = S3Server.url("candidate", server.port(), prefix);
    Duration belowTheDefaultIdleTimeout = Duration.ofSeconds(25);
    try (S3LeaseStore store = S3Stores.open(url, belowTheDefaultIdleTimeout);
        Socket vanished = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      sendOnlyTheHeadersOfAPut(vanished, S3Stores.key(prefix, orders));

      assertThat(store.compareAndSet(orders, 0, new StoredRecord(1, 1, "anna", Bytes.EMPTY)))
          .isTrue();
    }
  }

  /** Returns once the server waits for the body. */
  private static void sendOnlyTheHeadersOfAPut(Socket socket, String key) throws IOException {
    URI put =
        URI.create("http://127.0.0.1:%s/%s/%s".formatted(socket.getPort(), S3Server.BUCKET, key));
    SdkHttpRequest unsigned =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.PUT)
            .uri(put)
            .putHeader("If-None-Match", "*")
            .putHeader("Content-Length", "1")
            .build();
    SignedRequest signed =
        AwsV4HttpSigner.create()
            .sign(it ->
                it.request(unsigned)
                    .identity(AwsBasicCredentials.create("candidate", S3Server.SECRET))
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                    .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1"));
    StringBuilder head = new StringBuilder("PUT " + put.getRawPath() + " HTTP/1.1\r\n");
    signed
        .request()
        .forEachHeader((name, values) -> head.append(name + ": " + values.getFirst() + "\r\n"));
    socket.getOutputStream().write((head + "Expect: 100-continue\r\n\r\n").getBytes(UTF_8));
    assertThat(socket.getInputStream().readNBytes(12)).asString(UTF_8).isEqualTo("HTTP/1.1 100");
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

  @Test
  void reportsAnUnknownKmsKeyAsADenial() throws Exception {
    String url =
        S3Server.url("candidate", MinioServer.shared().port(), UUID.randomUUID().toString());
    try (S3LeaseStore store = S3Stores.open(url + "&kms-key=unknown", PATIENT)) {
      assertThatThrownBy(store::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("correct kms-key");
    }
  }

  @Test
  void writesThroughAProxyThatDoesNotRepeatConnectionClose() throws Exception {
    try (RequestProxy proxy = new RequestProxy(MinioServer.shared().port());
        S3LeaseStore store =
            S3Stores.open(
                S3Server.url("candidate", proxy.port(), UUID.randomUUID().toString()), PATIENT)) {
      proxy.closeSilently();
      for (long version = 0; version < 3; version++) {
        StoredRecord next = new StoredRecord(version + 1, 1, "anna", Bytes.EMPTY);
        assertThat(store.compareAndSet(new ElectionName("orders"), version, next)).isTrue();
      }
      var held = store.inspect().atomicity().orElseThrow();
      assertThat(held.atomic()).as(held.detail()).contains(true);
    }
  }
}
