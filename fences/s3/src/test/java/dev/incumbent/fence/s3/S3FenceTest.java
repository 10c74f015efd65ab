package dev.incumbent.fence.s3;

import static dev.incumbent.fence.s3.S3Scope.append;
import static dev.incumbent.kit.fence.TestClaims.SPACE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.coordinators.s3.RequestProxy;
import dev.incumbent.coordinators.s3.S3Quirks;
import dev.incumbent.coordinators.s3.SeaweedServer;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.TestClaims;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.retry.RetryPolicy;
import software.amazon.awssdk.services.s3.S3Client;

@Tag("s3")
final class S3FenceTest {
  private static final TokenSpace OTHER = new TokenSpace("other", new ElectionName("orders"));
  private static final WriterIdentity FIRST = WriterIdentity.of(TestClaims.of(1));

  private S3Scope scope;
  private S3Fence fence;

  @BeforeEach
  void open() throws Exception {
    scope = new S3Scope();
    fence = scope.fence;
    assertThat(fence.findState()).isEmpty();
    assertThat(fence.create(SPACE)).isTrue();
    fence.claim(TestClaims.of(1));
  }

  @AfterEach
  void close() throws Exception {
    scope.close();
  }

  @Test
  void createsOnceAndMovesWithTheContent() {
    append(fence, TestClaims.of(1), "kept");
    assertThat(fence.create(SPACE)).isFalse();
    assertThatThrownBy(() -> fence.create(OTHER)).isInstanceOf(RejectedException.class);
    Duration atMost = Duration.ofMinutes(1);
    assertThat(fence.move(OTHER, OptionalLong.empty(), atMost)).isEqualTo(2);
    assertThat(fence.move(OTHER, OptionalLong.of(2), atMost)).isEqualTo(2);
    assertThatThrownBy(() -> fence.move(SPACE, OptionalLong.of(2), atMost))
        .isInstanceOf(RejectedException.class);
    assertThatThrownBy(() -> append(fence, TestClaims.of(1), "late"))
        .isInstanceOf(RejectedException.class);
    assertThat(fence.read()).asString().isEqualTo("kept\n");
  }

  @Test
  void neverOverwritesAnObjectThatIsNotAFence() {
    scope.server.put(scope.key, "a report\n".getBytes(UTF_8));
    assertThatThrownBy(() -> fence.create(SPACE)).hasMessageContaining("is not a fence");
    assertThatThrownBy(() -> fence.claim(TestClaims.of(2))).isInstanceOf(RejectedException.class);
    assertThat(scope.server.get(scope.key)).asString().isEqualTo("a report\n");
  }

  @Test
  void keepsTheLargestContentThroughAClaimAndRejectsMore() throws Exception {
    byte[] content = new byte[S3Fence.MAX_CONTENT_BYTES];
    new Random(1).nextBytes(content);
    fence.replace(FIRST, "state", new ByteArrayInputStream(content));
    var tooLarge = new ByteArrayInputStream(new byte[content.length + 1]);
    assertThatThrownBy(() -> fence.replace(FIRST, "state", tooLarge))
        .hasMessageContaining("16 MiB");
    assertThatThrownBy(() -> fence.replace(FIRST, "other", tooLarge))
        .hasMessageContaining("use the name 'state'");
    fence.claim(TestClaims.of(2));
    FencedObject second = fence.as(WriterIdentity.of(TestClaims.of(2)));
    assertThat(second.read()).isEqualTo(content);
    assertThatThrownBy(() -> fence.as(FIRST).read()).isInstanceOf(StaleTokenException.class);
    second.replace(new byte[0]);
    assertThat(fence.read()).isEmpty();
  }

  @Test
  void rejectsAPutThatArrivesAfterTheClaim() throws Exception {
    RequestProxy.PutFault overtaken =
        server -> {
          fence.claim(TestClaims.of(2));
          return server.send();
        };
    S3Fence slow = scope.open("candidate", scope.portWith(overtaken));
    assertThatThrownBy(() -> slow.as(FIRST).replace(new byte[1]))
        .isInstanceOf(StaleTokenException.class);
    assertThat(fence.read()).isEmpty();
  }

  @Test
  void appliesAnUpdateOnceWhenAProxyRepeatsIt() throws Exception {
    append(scope.open("candidate", scope.portWith(RequestProxy.REPEAT)), TestClaims.of(1), "once");
    assertThat(scope.lines()).containsExactly("once");
  }

  /** The competing writes leave the same content, so only the header changes the ETag. */
  @Test
  void givesUpWhenItLosesEveryAttempt() {
    FencedObject object = fence.as(FIRST);
    assertThatThrownBy(() ->
            object.update(content -> {
              object.replace(content);
              return new byte[1];
            }))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining(S3FenceObject.MAX_ATTEMPTS + " times");
  }

  @Test
  void writesOnceDespiteAFailedRequestOrALostReply() throws Exception {
    try (RequestProxy proxy = new RequestProxy(scope.server.port())) {
      S3Fence disturbed = scope.open("candidate", proxy.port());
      proxy.failNextRead();
      append(disturbed, TestClaims.of(1), "failed GET");
      proxy.onNextPut(RequestProxy.FAIL);
      append(disturbed, TestClaims.of(1), "failed PUT");
      proxy.onNextPut(RequestProxy.LOSE_REPLY);
      append(disturbed, TestClaims.of(1), "lost reply");
    }
    assertThat(scope.lines()).containsExactly("failed GET", "failed PUT", "lost reply");
  }

  /** The second write hides the first, so the SDK's retry would look like a conflict. */
  @Test
  void disablesTheRetriesOfTheCallersClient() throws Exception {
    int port =
        scope.portWith(server -> {
          server.send();
          append(fence, TestClaims.of(1), "next");
          return new byte[0];
        });
    try (S3Client retrying = SeaweedServer.client("candidate", port).build()) {
      try (S3Fence borrowed = S3Fence.of(retrying, SeaweedServer.BUCKET, scope.key)) {
        assertThatThrownBy(() -> append(borrowed, TestClaims.of(1), "once"))
            .isInstanceOf(OutcomeUnknownException.class);
      }
      assertThat(retrying.getObjectAsBytes(it -> it.bucket(SeaweedServer.BUCKET).key(scope.key)))
          .satisfies(object -> assertThat(object.asUtf8String()).endsWith("\nonce\nnext\n"));
    }
  }

  @Test
  @SuppressWarnings("deprecation")
  void rejectsAClientWithALegacyRetryPolicy() {
    try (S3Client legacy =
        SeaweedServer.client("candidate", scope.server.port())
            .overrideConfiguration(it -> it.retryPolicy(RetryPolicy.defaultRetryPolicy()))
            .build()) {
      assertThatThrownBy(() -> S3Fence.of(legacy, SeaweedServer.BUCKET, scope.key))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("RetryPolicy");
    }
  }

  @Test
  void letsAnObserverReadButNotClaim() {
    S3Fence observer = scope.open("observer", scope.server.port());
    assertThat(observer.findState().orElseThrow().token()).isOne();
    assertThatThrownBy(() -> observer.claim(TestClaims.of(2)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("403");
  }

  @Test
  void claimsNothingOnAServerThatIgnoresConditions() throws Exception {
    try (RequestProxy proxy = new RequestProxy(scope.server.port(), S3Quirks.ignores("If-"))) {
      S3Fence unsafe = scope.open("candidate", proxy.port());
      assertThat(unsafe.read()).isEmpty();
      assertThat(proxy.requests()).noneMatch(it -> it.startsWith("PUT"));
      assertThatThrownBy(() -> unsafe.claim(TestClaims.of(2)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("ignores If-None-Match");
      assertThatThrownBy(unsafe::rehearse).isInstanceOf(RejectedException.class);
      assertThat(proxy.requests()).noneMatch(it -> it.matches("PUT .*/state"));
    }
  }

  @Test
  void worksWithUnquotedEtagsOrWithoutAScratchObject() throws Exception {
    long token = 1;
    for (var quirk : List.of(S3Quirks.REJECTS_QUOTED_ETAGS, S3Quirks.DENIES_THE_SCRATCH_OBJECT)) {
      try (RequestProxy proxy = new RequestProxy(scope.server.port(), quirk)) {
        scope.open("candidate", proxy.port()).claim(TestClaims.of(++token));
        append(scope.open("candidate", proxy.port()), TestClaims.of(token), "by " + token);
      }
    }
    assertThat(scope.lines()).containsExactly("by 2", "by 3");
  }

  @Test
  void namesAServerThatRejectsTheCurrentEtag() throws Exception {
    try (RequestProxy proxy = new RequestProxy(scope.server.port(), S3Quirks.REJECTS_ALL_ETAGS)) {
      assertThatThrownBy(() -> scope.open("candidate", proxy.port()).claim(TestClaims.of(2)))
          .hasMessageContaining("rejects If-Match");
      assertThat(proxy.requests()).hasSizeLessThan(40);
    }
  }
}
