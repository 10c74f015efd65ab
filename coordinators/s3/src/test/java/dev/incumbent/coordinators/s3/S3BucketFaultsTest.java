package dev.incumbent.coordinators.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.StoreThrottledException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.S3Client;

/** Denied access, changed objects and unusual responses. */
@Tag("s3")
final class S3BucketFaultsTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final Duration CALL = Duration.ofSeconds(60);

  private final String prefix = UUID.randomUUID().toString();
  private SeaweedServer server;

  @BeforeEach
  void start() throws Exception {
    server = SeaweedServer.shared();
  }

  private S3LeaseStore open(String user, int port) {
    return S3Stores.open(SeaweedServer.url(user, port, prefix), CALL);
  }

  private static boolean advance(S3LeaseStore store, long from) {
    return store.compareAndSet(ORDERS, from, new StoredRecord(from + 1, 1, "anna", Bytes.EMPTY));
  }

  private static RequestProxy.PutFault status(int status) {
    return _ -> ("HTTP/1.1 " + status + " X\r\nContent-Length: 0\r\n\r\n").getBytes(UTF_8);
  }

  @Test
  void letsAnObserverReadButNotWrite() {
    try (S3LeaseStore candidate = open("candidate", server.port());
        S3LeaseStore observer = open("observer", server.port())) {
      advance(candidate, 0);
      assertThat(observer.read(ORDERS)).isPresent();
      assertThat(observer.list("", "", 10)).containsExactly(ORDERS);
      assertThatThrownBy(() -> advance(observer, 1))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("403");
    }
  }

  @Test
  void reportsAWrongSecretAndAMissingBucket() {
    String url = SeaweedServer.url("admin", server.port(), prefix);
    try (S3LeaseStore wrong = S3Stores.open(url.replace(SeaweedServer.SECRET, "wrong"), CALL);
        S3LeaseStore missing = S3Stores.open(url.replace("@tests", "@missing"), CALL)) {
      assertThatThrownBy(wrong::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("check the credentials");
      assertThatThrownBy(missing::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("create the bucket");
    }
  }

  @Test
  void explainsMissingCredentials() {
    var none =
        S3Bucket.explained(
            () -> {
              throw SdkClientException.create("none");
            },
            Map.of());
    try (S3Client client =
        SeaweedServer.client("admin", server.port()).credentialsProvider(none).build()) {
      assertThatThrownBy(
              () -> S3Bucket.using(client, SeaweedServer.BUCKET).get("ready", 1, () -> CALL))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("set AWS_ACCESS_KEY_ID");
    }
  }

  @Test
  void reportsAFailedLookupOfARoleAsAnOutage() {
    AtomicReference<RuntimeException> failure = new AtomicReference<>();
    AwsCredentialsProvider role =
        () -> {
          if (failure.get() != null) {
            throw failure.get();
          }
          return AwsBasicCredentials.create("admin", SeaweedServer.SECRET);
        };
    var instance = S3Bucket.explained(role, Map.of());
    try (S3Client client =
        SeaweedServer.client("admin", server.port()).credentialsProvider(instance).build()) {
      S3Bucket bucket = S3Bucket.using(client, SeaweedServer.BUCKET);
      assertThat(bucket.get("ready", 1, () -> CALL)).isPresent();
      for (RuntimeException outage :
          List.of(
              SdkClientException.create("timed out"),
              AwsServiceException.builder().statusCode(503).build())) {
        failure.set(outage);
        assertThatThrownBy(() -> bucket.delete("absent", CALL))
            .isExactlyInstanceOf(UnavailableException.class)
            .hasMessageContaining("could not be fetched");
      }
    }
    var pod = S3Bucket.explained(role, Map.of("AWS_WEB_IDENTITY_TOKEN_FILE", "token"));
    assertThatThrownBy(pod::resolveCredentials).isExactlyInstanceOf(UnavailableException.class);
    failure.set(AwsServiceException.builder().statusCode(403).build());
    assertThatThrownBy(instance::resolveCredentials).isInstanceOf(StoreDeniedException.class);
  }

  @Test
  void restoresADeletedIdFromTheRecords() {
    try (S3LeaseStore first = open("candidate", server.port());
        S3LeaseStore second = open("candidate", server.port())) {
      advance(first, 0);
      server.delete(prefix + "/coordinator");
      assertThat(second.clusterId()).isEqualTo(first.clusterId());
    }
  }

  @Test
  void endsLeadershipsWhenThePrefixIsDeletedOrReplaced() {
    try (S3LeaseStore first = open("candidate", server.port());
        S3LeaseStore second = open("candidate", server.port())) {
      advance(first, 0);
      server.keys(prefix).forEach(server::delete);
      assertThatThrownBy(() -> advance(first, 0)).isInstanceOf(LeadershipLostException.class);
      assertThat(server.keys(prefix)).isEmpty();
      advance(second, 0);
      assertThatThrownBy(() -> advance(first, 1)).isInstanceOf(LeadershipLostException.class);
    }
  }

  @Test
  void neverOverwritesAForeignObject() {
    for (String content : new String[] {"", "a report\n"}) {
      server.put(S3Stores.key(prefix, ORDERS), content.getBytes(UTF_8));
      try (S3LeaseStore store = open("candidate", server.port())) {
        assertThatThrownBy(() -> advance(store, 0))
            .isInstanceOf(UnavailableException.class)
            .hasMessageContaining("not written by Incumbent");
      }
    }
  }

  @Test
  void recognizesItsWriteWhenAProxyRepeatsIt() throws Exception {
    try (RequestProxy proxy = new RequestProxy(server.port());
        S3LeaseStore store = open("candidate", proxy.port())) {
      advance(store, 0);
      proxy.onNextPut(RequestProxy.REPEAT);
      assertThat(advance(store, 1)).isTrue();
    }
  }

  @Test
  void classifiesTheResponsesToAWriteWithoutRetrying() throws Exception {
    try (RequestProxy proxy = new RequestProxy(server.port());
        S3LeaseStore store = open("candidate", proxy.port())) {
      advance(store, 0);
      proxy.onNextPut(status(409));
      assertThat(advance(store, 1)).isFalse();
      proxy.onNextPut(status(429));
      assertThatThrownBy(() -> advance(store, 1)).isInstanceOf(StoreThrottledException.class);
      proxy.onNextPut(status(404));
      assertThatThrownBy(() -> advance(store, 1)).isInstanceOf(UnavailableException.class);
      proxy.onNextPut(status(408));
      assertThatThrownBy(() -> advance(store, 1)).isInstanceOf(OutcomeUnknownException.class);
      proxy.onNextPut(status(503));
      assertThatThrownBy(() -> advance(store, 1)).isInstanceOf(OutcomeUnknownException.class);
      assertThat(store.read(ORDERS).orElseThrow().version()).isEqualTo(1);
    }
  }

  @Test
  void namesVersioningInItsReport() {
    try (S3LeaseStore candidate = open("candidate", server.port())) {
      assertThat(candidate.inspect().remedy()).contains("versioning", "expire noncurrent versions");
    }
  }

  @Test
  void probesAtomicityAndLeavesNoObjectBehind() {
    try (S3LeaseStore candidate = open("candidate", server.port());
        S3LeaseStore observer = open("observer", server.port())) {
      var held = candidate.inspect().atomicity().orElseThrow();
      assertThat(held.atomic()).as(held.detail()).contains(true);
      assertThat(server.keys(prefix)).containsExactly(prefix + "/coordinator");
      var denied = observer.inspect().atomicity().orElseThrow();
      assertThat(denied.atomic()).isEmpty();
      assertThat(denied.detail()).contains("403");
    }
  }
}
