package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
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
}
