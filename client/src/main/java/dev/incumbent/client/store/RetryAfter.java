package dev.incumbent.client.store;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import org.jetbrains.annotations.ApiStatus;

/** Parses HTTP's {@code Retry-After} header, for adapters of stores that speak HTTP. */
@ApiStatus.Internal
public final class RetryAfter {
  private static final Duration SHORTEST = Duration.ofSeconds(1);
  private static final Duration LONGEST = Duration.ofMinutes(1);

  private RetryAfter() {}

  /**
   * How long to wait, from 1 s to 1 min.
   *
   * @param header seconds or an HTTP date; anything else counts as 1 s
   */
  public static Duration parse(String header, Instant now) {
    String text = header.strip();
    Duration asked;
    try {
      asked =
          text.matches("[0-9]{1,18}")
              ? Duration.ofSeconds(Long.parseLong(text))
              : Duration.between(
                  now, DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
    } catch (DateTimeException _) {
      return SHORTEST;
    }
    return asked.compareTo(SHORTEST) < 0
        ? SHORTEST
        : asked.compareTo(LONGEST) > 0 ? LONGEST : asked;
  }
}
