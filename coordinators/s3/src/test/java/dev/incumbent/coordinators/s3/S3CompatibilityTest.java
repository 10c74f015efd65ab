package dev.incumbent.coordinators.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.coordinators.s3.RequestProxy.Quirk;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that differ from Amazon's general purpose buckets. */
@Tag("s3")
final class S3CompatibilityTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final Quirk NONE = (_, server) -> server.send();

  private final AtomicReference<Quirk> quirk = new AtomicReference<>(NONE);
  private RequestProxy proxy;
  private S3LeaseStore store;

  @BeforeEach
  void open() throws IOException {
    int port = SeaweedServer.shared().port();
    proxy = new RequestProxy(port, (head, server) -> quirk.get().respond(head, server));
    String url = SeaweedServer.url("candidate", proxy.port(), UUID.randomUUID().toString());
    store = S3Stores.open(url, Duration.ofSeconds(60));
    var _ = store.clusterId();
  }

  @AfterEach
  void close() throws IOException {
    store.close();
    proxy.close();
  }

  private boolean advance(ElectionName election, long from) {
    return store.compareAndSet(election, from, new StoredRecord(from + 1, 1, "anna", Bytes.EMPTY));
  }

  private List<String> puts(String key) {
    return proxy.requests().stream()
        .filter(it -> it.startsWith("PUT") && it.endsWith(key))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"If-Match", "If-None-Match"})
  void writesNoRecordToAServerThatIgnores(String condition) {
    quirk.set(S3Quirks.ignores(condition));
    assertThatThrownBy(() -> advance(ORDERS, 0))
        .isInstanceOf(StoreDeniedException.class)
        .hasMessageContaining("ignores " + condition);
    List<String> probes = puts(S3Conditions.SCRATCH);
    assertThatThrownBy(() -> advance(ORDERS, 0)).isInstanceOf(StoreDeniedException.class);
    assertThat(puts(S3Conditions.SCRATCH)).isEqualTo(probes);
    assertThat(puts("orders")).isEmpty();
  }

  @Test
  void writesNoRecordToASeaweedFsWhoseWritesAreNotAtomic() throws IOException {
    SeaweedServer old = SeaweedServer.begin(ServerProgram.OLD_WEED);
    try (S3LeaseStore unsafe = S3Stores.open(old.url(), Duration.ofSeconds(60))) {
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(
                () -> unsafe.compareAndSet(ORDERS, 0, new StoredRecord(1, 1, "anna", Bytes.EMPTY)))
            .isInstanceOf(StoreDeniedException.class)
            .hasMessageContainingAll("SeaweedFS 4.09", "4.18 or later");
      }
      assertThat(unsafe.read(ORDERS)).isEmpty();
      assertThat(unsafe.inspect().atomicity().orElseThrow().atomic()).contains(false);
    } finally {
      old.stop();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SeaweedFS 8000GB 3.97, true",
    "SeaweedFS 30GB 4.17, true",
    "SeaweedFS 30GB 4.18, false",
    "SeaweedFS 30GB 4.100, false",
    "SeaweedFS 30GB 5.00, false",
    "SeaweedFS S3, false",
    "nginx/1.17, false"
  })
  void rejectsOnlyAServerThatNamesSuchAVersion(String server, boolean isRejected) {
    String response =
        "HTTP/1.1 412 X\r\nServer: %s\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    quirk.set((head, real) ->
        head.contains(S3Conditions.SCRATCH)
            ? response.formatted(server).getBytes(UTF_8)
            : real.send());
    if (isRejected) {
      assertThatThrownBy(() -> advance(ORDERS, 0)).isInstanceOf(StoreDeniedException.class);
      assertThat(puts("orders")).isEmpty();
    } else {
      assertThat(advance(ORDERS, 0)).isTrue();
    }
  }

  @Test
  void probesOnceAndOnlyBeforeAWrite() {
    assertThat(store.read(ORDERS)).isEmpty();
    assertThat(store.list("", "", 1)).isEmpty();
    assertThat(puts(S3Conditions.SCRATCH)).isEmpty();
    assertThat(advance(ORDERS, 0) && advance(ORDERS, 1) && advance(ORDERS, 2)).isTrue();
    assertThat(puts(S3Conditions.SCRATCH)).as("its creation, and two probes").hasSize(3);
  }

  @Test
  void writesNothingUntilTheProbeIsAnswered() {
    quirk.set(S3Quirks.answers(head -> head.contains(S3Conditions.SCRATCH), 500, "InternalError"));
    assertThatThrownBy(() -> advance(ORDERS, 0)).isExactlyInstanceOf(UnavailableException.class);
    quirk.set(NONE);
    assertThat(advance(ORDERS, 0)).isTrue();
  }

  @Test
  void takesNoCollisionOfProbesForProof() {
    Quirk collides =
        S3Quirks.answers(head -> head.contains(S3Conditions.SCRATCH), 409, "OperationAborted");
    quirk.set(collides);
    assertThatThrownBy(() -> advance(ORDERS, 0)).isExactlyInstanceOf(UnavailableException.class);
    AtomicInteger probes = new AtomicInteger();
    quirk.set((head, server) ->
        (head.startsWith("PUT") && probes.incrementAndGet() % 2 == 1
                ? collides
                : S3Quirks.ignores("If-"))
            .respond(head, server));
    assertThatThrownBy(() -> advance(ORDERS, 0)).hasMessageContaining("ignores");
    assertThat(puts("orders")).isEmpty();
  }

  @Test
  void continuesIfOnlyTheScratchObjectIsDenied() {
    quirk.set(S3Quirks.DENIES_THE_SCRATCH_OBJECT);
    assertThat(advance(ORDERS, 0)).isTrue();
    List<String> probes = puts(S3Conditions.SCRATCH);
    assertThat(advance(ORDERS, 1)).isTrue();
    assertThat(puts(S3Conditions.SCRATCH)).isEqualTo(probes);
  }

  @Test
  void probesOnceACredentialMayWrite() {
    quirk.set(S3Quirks.answers(head -> head.startsWith("PUT"), 403, "AccessDenied"));
    assertThatThrownBy(() -> advance(ORDERS, 0)).hasMessageContaining("403");
    quirk.set(S3Quirks.ignores("If-"));
    assertThatThrownBy(() -> advance(ORDERS, 0)).hasMessageContaining("ignores");
  }

  @Test
  void dropsTheQuotesOfAnEtagIfTheServerRejectsThem() {
    quirk.set(S3Quirks.REJECTS_QUOTED_ETAGS);
    assertThat(advance(ORDERS, 0) && advance(ORDERS, 1) && advance(ORDERS, 2)).isTrue();
    assertThat(puts("orders")).as("only one is rejected").hasSize(4);
    assertThat(store.read(ORDERS).orElseThrow().version()).isEqualTo(3);
  }

  @Test
  void neverDropsTheQuotesIfTheServerThenIgnoresTheEtag() {
    assertThat(advance(ORDERS, 0)).isTrue();
    quirk.set((head, server) ->
        S3Quirks.REJECTS_QUOTED_ETAGS.respond(
            head, () -> S3Quirks.ignores("If-Match").respond(head, server)));
    assertThatThrownBy(() -> advance(ORDERS, 1)).hasMessageContaining("ignores If-Match");
  }

  @Test
  void listsByPrefixInADirectoryBucket() {
    quirk.set(S3Quirks.LISTS_ONLY_DIRECTORIES);
    ElectionName job = new ElectionName("job/nightly");
    assertThat(advance(ORDERS, 0) && advance(job, 0)).isTrue();
    assertThat(store.list("job/", "", 10)).containsExactly(job);
    assertThat(store.list("or", "", 10)).containsExactly(ORDERS);
    assertThat(proxy.requests()).filteredOn(it -> it.contains("%2Fjob")).hasSize(1);
    assertThat(proxy.requests()).noneMatch(it -> it.contains("%2For"));
  }

  @Test
  void sendsNoExpectHeader() {
    quirk.set(S3Quirks.answers(head -> head.contains("\r\nExpect:"), 417, "ExpectationFailed"));
    assertThat(advance(ORDERS, 0)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KMS.NotFoundException",
        "KMS.DisabledException",
        "KMS.KMSInvalidStateException",
        "KMS.InvalidKeyUsageException"
      })
  void reportsAnUnusableKmsKeyAsADenial(String code) {
    quirk.set(S3Quirks.answers(_ -> true, 400, code));
    assertThatThrownBy(() -> store.read(ORDERS))
        .isInstanceOf(StoreDeniedException.class)
        .hasMessageContaining("KMS key");
  }
}
