package dev.incumbent.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SecretsTest {
  @TempDir Path directory;

  private Map<String, String> file(String content) throws IOException {
    return Map.of("P", "other", "P_FILE", Files.writeString(directory.resolve("p"), content) + "");
  }

  @Test
  void prefersTheFileAndDropsOnlyItsMarkAndLineBreak() throws IOException {
    assertThat(Secrets.fromEnvironment("P", file("\ufeff größe \r\n"))).contains(" größe ");
    assertThat(Secrets.fromEnvironment("P", Map.of("P", "x", "P_FILE", ""))).contains("x");
    assertThat(Secrets.fromEnvironment("P", Map.of())).isEmpty();
  }

  @Test
  void namesOnlyTheVariableOfAnUnusableFile() throws IOException {
    for (String content : List.of("\n", "Sesame\nSesame", "Sesame".repeat(1_000))) {
      assertRejected(file(content));
    }
    assertRejected(Map.of("P_FILE", "Sesame"));
    assertRejected(Map.of("P", "Sesame\ufffd"));
  }

  private static void assertRejected(Map<String, String> environment) {
    assertThatThrownBy(() -> Secrets.fromEnvironment("P", environment))
        .hasMessageContaining("$P_FILE")
        .hasMessageNotContaining("Sesame")
        .hasNoCause();
  }

  @Test
  void masksPasswordsInAnyText() {
    assertThat(Secrets.mask("at x://app:a/b@h and ?sslpassword=c&user=d"))
        .isEqualTo("at x://***@h and ?sslpassword=***&user=d");
  }

  @Test
  void masksSecretsInJsonAndInAuthorizationHeaders() {
    List<String> forms =
        List.of(
            "login {\"password\":\"%s\",\"user\":\"app\"}",
            "{\"clientSecret\" : \"%s\", \"api_key\":\n\"%<s\", \"X-Api-Key\":\"%<s\"}",
            "{'token': '%s', 'refresh_token': '%<s'}",
            "{\"body\":\"{\\\"password\\\":\\\"%s\\\",\\\"user\\\":\\\"app\\\"}\"}",
            "cut short: {\"secret\":\"%s",
            "Login(password='%s', user='app')",
            "GET /v1?api_key=%s&client_secret=%<s&access_token=%<s&page=2",
            "Authorization: Bearer %s was rejected",
            "{\"authorization\":\"basic %s\"} {Proxy-Authorization=[Basic %<s]}");
    for (String form : forms) {
      String masked = form.formatted(Secrets.MASK);
      assertThat(Secrets.mask(form.formatted("aB3+/x.y=="))).isEqualTo(masked);
      assertThat(Secrets.mask(masked)).isEqualTo(masked);
    }
    assertThat(Secrets.mask("{\"password\":\"a \\\"b' \\\\\",\"pwd\":1234}"))
        .isEqualTo("{\"password\":\"***\",\"pwd\":***}");
    assertThat(Secrets.mask("{\\\"password\\\":\\\"a\\\\\\\"b\\\"}"))
        .isEqualTo("{\\\"password\\\":\\\"***\\\"}");
    assertThat(Secrets.mask("sent Bearer eyJhbGciOiJIUzI1NiJ9.e30.x")).isEqualTo("sent Bearer ***");
  }

  @Test
  void keepsFencingTokensAndProse() {
    String text =
        "{\"token\":42,\"password\":\"\"} token=42; the bearer token is missing; basic checks of"
            + " 'secret': permission denied; invalid token: 'x'; password=… at http://h:80/";
    assertThat(Secrets.mask(text)).isEqualTo(text);
  }

  @Test
  @Tag("client")
  @Tag("ci")
  void masksLongTextInLinearTimeAndConstantStack() {
    List<String> starts = List.of("", "\"token\":\"", "pwd\"", "://a:", "Authorization: Basic ");
    for (String part : List.of("://:", "\\", " ", "a", "pwd='", "bearer ")) {
      String rest = part.repeat(400_000 / part.length());
      for (String start : starts) {
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> Secrets.mask(start + rest));
      }
    }
  }

  @Test
  void keepsTheLastValueWhileAFileIsEmptyAndRepeatsAFailedLoad(@TempDir Path secrets)
      throws Exception {
    Path file = Files.writeString(secrets.resolve("settings"), "one");
    AtomicInteger loads = new AtomicInteger();
    var value =
        new Reloading<>(
            List.of(file.toString()),
            () -> {
              if (loads.incrementAndGet() == 2) {
                throw new IllegalArgumentException("too many open files");
              }
              return loads.get();
            });
    Files.writeString(file, "");
    assertThat(value.get()).isEqualTo(1);
    assertThat(loads).hasValue(1);
    Files.writeString(file, "two");
    assertThat(List.of(value.get(), value.get(), value.get())).containsExactly(1, 3, 3);
  }

  @Test
  void followsARotatedFileAndKeepsTheLastSecretWhileItIsUnusable(@TempDir Path secrets)
      throws Exception {
    Path file = Files.writeString(secrets.resolve("password"), "one");
    var secret = Secrets.reloading("P", Map.of("P_FILE", file.toString()));
    Files.writeString(file, "two");
    assertThat(secret.get()).contains("two");
    Files.writeString(file, "");
    assertThat(secret.get()).contains("two");
    Files.delete(file);
    assertThat(secret.get()).contains("two");
    assertThatThrownBy(() -> Secrets.reloading("P", Map.of("P_FILE", file.toString())))
        .hasMessageContaining("does not exist");
    Files.writeString(file, "three");
    assertThat(secret.get()).contains("three");
  }
}
