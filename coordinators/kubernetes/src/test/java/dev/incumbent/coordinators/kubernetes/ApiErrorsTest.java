package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.error.FailureCode;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

final class ApiErrorsTest {
  @Test
  void explainsAnErrorWithoutJavaTypeNames() {
    assertThat(ApiErrors.explain(new IOException(new ConnectException("HTTP connect timed out"))))
        .isEqualTo("connect: HTTP connect timed out");
    assertThat(ApiErrors.explain(new UnknownHostException("api.example")))
        .isEqualTo("unknown host: api.example");
    assertThat(ApiErrors.explain(new SSLHandshakeException("no trust")))
        .isEqualTo("ssl handshake: no trust");
    assertThat(ApiErrors.explain(new ClosedChannelException())).isEqualTo("closed channel");
  }

  @Test
  void explainsARefusedConnection() throws IOException {
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress("127.0.0.1", 0));
      URI uri = URI.create("http://127.0.0.1:" + notListening.getLocalPort());
      HttpRequest request = HttpRequest.newBuilder(uri).build();

      Throwable failure =
          catchThrowable(() -> HttpClient.newHttpClient().send(request, BodyHandlers.discarding()));

      assertThat(ApiErrors.explain(failure)).isEqualTo("could not connect");
    }
  }

  @Test
  void reportsAWriteAsNotAppliedOnlyIfItCannotHaveBeenSent() {
    // The JDK throws this if the response to a request in a proxy's tunnel is late.
    Throwable timeout =
        new HttpConnectTimeoutException("HTTP connect timed out").initCause(new ConnectException());
    Throwable untrusted =
        new SSLHandshakeException("no trust").initCause(new CertificateException());

    assertThat(unwritten(timeout)).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
    assertThat(unwritten(new SSLHandshakeException("terminated")))
        .isEqualTo(FailureCode.OUTCOME_UNKNOWN);
    assertThat(unwritten(untrusted)).isEqualTo(FailureCode.UNAVAILABLE);
    assertThat(unwritten(new ConnectException())).isEqualTo(FailureCode.UNAVAILABLE);
  }

  private static FailureCode unwritten(Throwable cause) {
    return ApiErrors.unwritten("the Lease", new KubernetesClientException("failed", cause)).code();
  }
}
