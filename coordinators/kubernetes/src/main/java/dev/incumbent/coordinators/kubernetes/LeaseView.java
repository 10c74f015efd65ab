package dev.incumbent.coordinators.kubernetes;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A Lease as the API server had it, but for the record's body.
 *
 * @param uid another one for each Lease that was made; empty if there is none
 * @param version of the record; 0 if there is none
 * @param token the last one that the record had granted
 * @param overtaken the tokens up to this one are of leaderships that another elector took over
 * @param specWritten what {@link LeaseSpecs#mark} said of the spec that came with the record
 * @param write the id of the record's last write; empty if a version that gave it none wrote it
 * @param hasAnnotations any at all; the library takes none for an empty map, and so with labels
 */
record LeaseView(
    String uid,
    String resourceVersion,
    long version,
    long token,
    long overtaken,
    String specWritten,
    String write,
    boolean hasAnnotations,
    boolean hasLabels,
    LeaseSpec spec) {
  static final LeaseView NONE =
      new LeaseView("", "", 0, 0, 0, "", "", false, false, new LeaseSpec());

  /** What client-go takes if a Lease does not say it. */
  private static final int DEFAULT_SECONDS = 15;

  /**
   * Parses a Lease.
   *
   * @throws IllegalArgumentException if its annotations are corrupt
   */
  static LeaseView of(Lease lease) {
    ObjectMeta meta = lease.getMetadata();
    Map<String, String> record = Optional.ofNullable(meta.getAnnotations()).orElse(Map.of());
    return new LeaseView(
        meta.getUid(),
        meta.getResourceVersion(),
        number(record, LeaseFormat.VERSION),
        number(record, LeaseFormat.TOKEN),
        number(record, LeaseFormat.OVERTAKEN),
        record.getOrDefault(LeaseFormat.SPEC, ""),
        record.getOrDefault(LeaseFormat.WRITE, ""),
        !record.isEmpty(),
        !Optional.ofNullable(meta.getLabels()).orElse(Map.of()).isEmpty(),
        Optional.ofNullable(lease.getSpec()).orElseGet(LeaseSpec::new));
  }

  private static long number(Map<String, String> record, String annotation) {
    return Long.parseLong(record.getOrDefault(annotation, "0"));
  }

  boolean exists() {
    return !uid.isEmpty();
  }

  /** Whether it has not been written since. */
  boolean isSameAs(LeaseView other) {
    return uid.equals(other.uid)
        && resourceVersion.equals(other.resourceVersion)
        && version == other.version;
  }

  /** Whether that write has made it what it is. */
  boolean isBy(LeaseFormat.Written written) {
    return write.equals(written.annotations().get(LeaseFormat.WRITE))
        && Long.toString(version).equals(written.annotations().get(LeaseFormat.VERSION));
  }

  /** Whether the spec is none that came with the record: another elector wrote it, or a person. */
  boolean isOfAnother() {
    return exists() && !LeaseSpecs.mark(spec).equals(specWritten);
  }

  /** Whether the spec names another elector as the holder, however long ago that renewed. */
  boolean isHeldByAnother() {
    return isOfAnother() && !holder().isEmpty();
  }

  /** The holder in the spec; empty if there is none. */
  String holder() {
    return Optional.ofNullable(spec.getHolderIdentity()).orElse("");
  }

  /** How long the holder may be silent. */
  Duration duration() {
    int seconds = Optional.ofNullable(spec.getLeaseDurationSeconds()).orElse(DEFAULT_SECONDS);
    return Duration.ofSeconds(seconds);
  }

  /** Up to which token the next write has to take leaderships for overtaken. */
  long overtakenNow() {
    return isOfAnother() ? Math.max(overtaken, token) : overtaken;
  }
}
