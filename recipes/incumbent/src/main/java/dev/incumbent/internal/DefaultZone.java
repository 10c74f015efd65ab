package dev.incumbent.internal;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.Optional;

/**
 * The JVM's default time zone. If the JVM cannot name the host's zone, as with a rule in {@code TZ}
 * or a copied {@code /etc/localtime}, it uses the offset that the host had when the JVM started.
 *
 * @param variable the value of {@code TZ}; empty if it is not set
 */
public record DefaultZone(ZoneId zone, String variable) {
  public static DefaultZone ofHost() {
    return new DefaultZone(
        ZoneId.systemDefault(), Objects.requireNonNullElse(System.getenv("TZ"), ""));
  }

  /** A warning if a schedule's zone is this one, and only a fixed offset. */
  public Optional<String> findProblem(ZoneId used) {
    ZoneOffset offset = zone.getRules().getOffset(Instant.EPOCH);
    // Most hosts at offset 0 are meant to be in UTC. Only a rule in TZ has a comma.
    boolean isUtc =
        offset.equals(ZoneOffset.UTC)
            && !(zone.getId().startsWith("GMT") && variable.contains(","));
    if (!used.equals(zone) || !zone.getRules().isFixedOffset() || isUtc) {
      return Optional.empty();
    }
    return Optional.of(
        "The default time zone %s is only a fixed offset, so the schedule ignores the host's daylight saving time, if it has any. Set the job's zone, or --zone, to a region such as Europe/Berlin, or to %s to keep the offset."
            .formatted(zone, ZoneId.ofOffset("UTC", offset)));
  }
}
