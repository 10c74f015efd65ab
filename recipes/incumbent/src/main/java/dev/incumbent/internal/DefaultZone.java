package dev.incumbent.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * The JVM's default time zone. If the JVM cannot name the host's zone, as with a rule in {@code TZ}
 * or a copied {@code /etc/localtime}, it uses the offset that the host had when the JVM started.
 *
 * @param variable the value of {@code TZ}, or else the path of the host's zone file
 */
public record DefaultZone(ZoneId zone, String variable) {
  public static DefaultZone ofHost() {
    return new DefaultZone(
        ZoneId.systemDefault(), System.getenv().getOrDefault("TZ", "/etc/localtime"));
  }

  /** A warning if a schedule's zone is this one, and only a fixed offset. */
  public Optional<String> findProblem(ZoneId used) {
    ZoneOffset offset = zone.getRules().getOffset(Instant.EPOCH);
    // Most hosts at offset 0 are meant to be in UTC.
    boolean isUtc = offset.equals(ZoneOffset.UTC) && !(zone.getId().startsWith("GMT") && hasDst());
    if (!used.equals(zone) || !zone.getRules().isFixedOffset() || isUtc) {
      return Optional.empty();
    }
    return Optional.of(
        "The default time zone %s is only a fixed offset, so the schedule ignores the host's daylight saving time, if it has any. Set the job's zone, or --zone, to a region such as Europe/Berlin, or to %s to keep the offset."
            .formatted(zone, ZoneId.ofOffset("UTC", offset)));
  }

  /** A zone file ends with its rule, which has a comma if it has daylight saving time. */
  private boolean hasDst() {
    try {
      Path file = Path.of("/usr/share/zoneinfo").resolve(variable.replaceFirst("^:", ""));
      return Files.readString(file, StandardCharsets.ISO_8859_1).matches("(?s)TZif.*,[^\n]*\n");
    } catch (IOException | IllegalArgumentException _) {
      return variable.matches(".*,.*|[A-Z]+0[A-Z]+"); // TZ is a rule itself, such as GMT0BST.
    }
  }
}
