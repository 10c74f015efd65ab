package dev.incumbent.spi.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredErrorsTest {
  static List<String> examples() throws IOException {
    return Files.readAllLines(Path.of("../languages/stored-errors.txt")).stream()
        .filter(it -> !it.isEmpty() && !it.startsWith("#"))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("examples")
  void storesWhatTheClientsStore(String example) {
    List<String> sides = List.of(example.split(" => ", 2));

    assertThat(StoredErrors.redact(sides.getFirst())).isEqualTo(sides.getLast());
    assertThat(StoredErrors.redact(sides.getLast())).as("again").isEqualTo(sides.getLast());
  }

  @Test
  void masksWhatALogMasks() {
    assertThat(StoredErrors.redact("{\"password\": \"Sesame\"}")).doesNotContain("Sesame");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "://", "://a:b", "?a", "?a=.", " -a", " -key ", "mysql ", " -u "})
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("client")
  void handlesALongText(String part) {
    assertThat(StoredErrors.redact("x://" + part.repeat(200_000))).startsWith("x://");
  }
}
