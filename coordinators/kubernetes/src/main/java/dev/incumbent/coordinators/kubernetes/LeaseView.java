package dev.incumbent.coordinators.kubernetes;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of a Lease, without the record's body.
 *
 * @param uid changes when the Lease is recreated; empty if the Lease does not exist
 * @param version the record's version; 0 if there is no record
 * @param token the last token that the record granted
 * @param overtaken leaderships up to this token were taken over by another elector
 * @param specWritten the {@link LeaseSpecs#mark} of the spec that was written with the record
 * @param write the id of the record's last write; empty if the stored Lease has none
 * @param hasAnnotations false for an empty map, which the library also returns for a missing one;
 *     the same applies to labels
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

  /** client-go's default lease duration, used if the Lease specifies none. */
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

  /** Whether both are snapshots of the same Lease with no write in between. */
  boolean isSameAs(LeaseView other) {
    return uid.equals(other.uid)
        && resourceVersion.equals(other.resourceVersion)
        && version == other.version;
  }

  /** Whether this state is the result of the given write. */
  boolean isBy(LeaseFormat.Written written) {
    return write.equals(written.annotations().get(LeaseFormat.WRITE))
        && Long.toString(version).equals(written.annotations().get(LeaseFormat.VERSION));
  }

  /** Whether another elector or an operator has changed the spec since the record was written. */
  boolean isOfAnother() {
    return exists() && !LeaseSpecs.mark(spec).equals(specWritten);
  }

  /** Whether the spec names another elector as the holder, even if its lease has expired. */
  boolean isHeldByAnother() {
    return isOfAnother() && !holder().isEmpty();
  }

  /** The holder in the spec; empty if there is none. */
  String holder() {
    return Optional.ofNullable(spec.getHolderIdentity()).orElse("");
  }

  /** The time after its last renewal at which the holder's lease expires. */
  Duration duration() {
    int seconds = Optional.ofNullable(spec.getLeaseDurationSeconds()).orElse(DEFAULT_SECONDS);
    return Duration.ofSeconds(seconds);
  }

  /** Returns the highest token that the next write must mark as taken over. */
  long overtakenNow() {
    return isOfAnother() ? Math.max(overtaken, token) : overtaken;
  }
}
