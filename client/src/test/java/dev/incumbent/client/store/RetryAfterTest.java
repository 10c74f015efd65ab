package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RetryAfterTest {
  @ParameterizedTest
  @CsvSource({
    "4, 4",
    "0, 1",
    "86400, 60",
    "'Wed, 21 Oct 2015 07:28:09 GMT', 9",
    "'Wed, 21 Oct 2015 07:00:00 GMT', 1",
    "-3, 1",
    "soon, 1",
    "'', 1",
  })
  void readsSecondsAndDatesWithinBounds(String header, long seconds) {
    assertThat(RetryAfter.parse(header, Instant.parse("2015-10-21T07:28:00Z"))).hasSeconds(seconds);
  }
}
