package dev.incumbent.agent;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rotation of the token file, in virtual time. */
final class ApiAccessTest {
  private static final String OLD = "the-old-secret-token";
  private static final String NEW = "the-new-secret-token";

  private Path file;
  private ApiAccess access;
  private long nowNanos;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    file = Files.writeString(directory.resolve("token"), "\ufeff" + OLD);
    access = new ApiAccess(Optional.of(file), () -> nowNanos);
  }

  @Test
  void ignoresAByteOrderMark() throws IOException {
    Files.writeString(file, "\ufeff" + NEW + "\r\n");

    call(NEW);
    assertThatThrownBy(() -> call(OLD)).hasMessageContaining("missing or wrong");
  }

  @Test
  void keepsTheLastTokenWhileTheFileIsMissingOrEmpty() throws IOException {
    Files.writeString(file, "\ufeff\r\n");
    assertThat(readAndWait(Duration.ofHours(1))).isEmpty();
    call(OLD);

    Files.delete(file);
    assertThat(readAndWait(Duration.ofHours(1))).isEmpty();
    call(OLD);
  }

  @Test
  void reportsUnusableContentAndAcceptsNoTokenAfterAMinute() throws IOException {
    Files.writeString(file, NEW, UTF_16);
    assertThat(readAndWait(Duration.ofSeconds(59)).orElseThrow()).contains("unusable");
    call(OLD);
    assertThatThrownBy(() -> call(NEW)).hasMessageContaining("unusable");

    assertThat(readAndWait(Duration.ofSeconds(1))).isPresent();
    assertThatThrownBy(() -> call(OLD)).hasMessageContaining("unusable");
    Files.delete(file);
    assertThatThrownBy(() -> call(OLD)).hasMessageContaining("unusable");

    Files.writeString(file, NEW);
    call(NEW);
    assertThat(access.reload()).isEmpty();
  }

  private Optional<String> readAndWait(Duration time) {
    Optional<String> problem = access.reload();
    nowNanos += time.toNanos();
    return problem;
  }

  private void call(String token) {
    access.check(Headers.of("Authorization", "Bearer " + token));
  }
}
