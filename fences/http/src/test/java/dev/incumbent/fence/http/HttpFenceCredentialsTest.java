package dev.incumbent.fence.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.kit.fence.TestClaims;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** These calls fail before they connect. */
final class HttpFenceCredentialsTest {
  private static final URI ENDPOINT = URI.create("http://127.0.0.1:0/fence");

  private final HttpFence fence = HttpFence.of(FileService.CLIENT, ENDPOINT);

  /** The failures of a pre-flight check and a claim appear in health reports and the history. */
  @Test
  void doesNotRepeatASecretThatIsNoValidHeader() {
    HttpFence invalid = fence.authenticatedBy(it -> it.setHeader("X-Api-Key", "s3cret\n"));
    HttpRequest request = HttpRequest.newBuilder(ENDPOINT).build();
    List<ThrowingCallable> calls =
        List.of(
            invalid::rehearse,
            () -> invalid.claim(TestClaims.of(1)),
            () -> invalid.send(TestClaims.writer(1), request, BodyHandlers.discarding()));

    for (ThrowingCallable call : calls) {
      assertThatThrownBy(call)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageNotContaining("s3cret")
          .hasMessageContaining("line break")
          .hasNoCause();
    }
  }

  @Test
  void passesOnOtherFailuresOfTheCredentials() {
    var failure = new IllegalArgumentException("the vault has no such path");
    HttpFence failing =
        fence.authenticatedBy(_ -> {
          throw failure;
        });

    assertThatThrownBy(failing::rehearse).isSameAs(failure);
  }
}
