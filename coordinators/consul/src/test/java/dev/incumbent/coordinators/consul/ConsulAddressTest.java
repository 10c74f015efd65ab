package dev.incumbent.coordinators.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConsulAddressTest {
  @TempDir Path directory;

  private static ConsulAddress of(String uri) {
    return ConsulAddress.of(
        URI.create(uri),
        Map.of(ConsulProvider.TOKEN, "from-environment", ConsulProvider.TOKEN_FILE, "token-file"));
  }

  @ParameterizedTest
  @CsvSource({
    "consul://h, http://h:8500, incumbent",
    "consul://h/, http://h:8500, incumbent",
    "consul://h:1/a/b.c-d_e/, http://h:1, a/b.c-d_e",
    "consul://[::1]:1/a, http://[::1]:1, a",
    "consul://h/a?tls=true, https://h:8501, a",
    "consul://h:1/a?tls=false, http://h:1, a",
  })
  void parsesTheAgentAndThePrefix(String uri, String agent, String prefix) {
    assertThat(of(uri).agent()).isEqualTo(agent);
    assertThat(of(uri).prefix()).isEqualTo(prefix);
  }

  @ParameterizedTest
  @CsvSource({
    "consul:geheim@h/a, the host is missing or invalid",
    "consul:///a, the host is missing or invalid",
    "consul://my_host/a, the host is missing or invalid",
    "consul://geheim@h/a, not before the host",
    "consul://h:70000/a, port 70000 is out of range (1 to 65535)",
    "consul://h:0/a, port 0 is out of range",
    "consul://h/a//b, prefix 'a//b'",
    "consul://h/a/../b, prefix 'a/../b'",
    "consul://h/a%20b, prefix 'a%20b'",
    "consul://h/a?token=, must have exactly one value",
    "consul://h/a?token=geheim%0A, an invalid character",
    "consul://h/a?token=geheim#x, it contains '#'",
    "consul://h/a?tokn=geheim, unknown setting",
    "consul://h/a?token=geheim&token=geheim, '''token'' must have exactly one value'",
    "consul://h/a?tls=yes, must be true or false",
    "consul://h/a?tls=false&ca=/x, ca=… requires tls=true",
    "consul://h/a?tls=false&cert=/x&key=/x, cert=… requires tls=true",
    "consul://h/a?key=/x, requires both cert and key",
    "consul://h/a?dc=a%26stale, dc is invalid",
    "consul://h/a?ca=/no-such-file, ca file cannot be read",
  })
  void refusesWhatNamesNoPlace(String uri, String why) {
    assertThatThrownBy(() -> of(uri))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why)
        .hasMessageContaining("expected consul://HOST")
        .hasMessageNotContaining("geheim");
  }

  @Test
  void refusesAFileWithoutCertificates() throws Exception {
    Path text = Files.writeString(directory.resolve("text"), "no certificate");
    Path none = Files.writeString(directory.resolve("none"), "");
    assertThatThrownBy(() -> of("consul://h?ca=" + text))
        .hasMessageContaining("no PEM certificate");
    assertThatThrownBy(() -> of("consul://h?ca=" + none))
        .hasMessageContaining("no PEM certificate");
  }

  @Test
  void takesTheTokenOfTheUriBeforeThatOfTheEnvironmentAndShowsNeither() {
    assertThat(of("consul://h/a?token=geheim%2B1").token()).contains("geheim+1");
    assertThat(of("consul://h/a").token()).contains("from-environment");
    assertThat(ConsulAddress.of(URI.create("consul://h"), Map.of(ConsulProvider.TOKEN, "")).token())
        .isEmpty();
    assertThat(of("consul://h/a").tokenFile()).contains(Path.of("token-file"));
    assertThat(of("consul://h/a?token=geheim").tokenFile()).isEmpty();
    assertThat(of("consul://h/a?token=geheim")).hasToString("consul://h:8500/a");
  }
}
