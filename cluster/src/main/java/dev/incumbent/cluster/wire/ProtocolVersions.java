package dev.incumbent.cluster.wire;

import java.util.OptionalInt;

/**
 * The range of protocol versions that one side supports. Both sides use the highest common one, and
 * refuse a stream without one instead of misreading it.
 */
public record ProtocolVersions(int lowest, int highest) {
  public ProtocolVersions {
    if (lowest < 0 || lowest > highest) {
      throw new IllegalArgumentException(
          "the version range " + lowest + " to " + highest + " is empty");
    }
  }

  /** Returns a range of one version. */
  public static ProtocolVersions only(int version) {
    return new ProtocolVersions(version, version);
  }

  /** Returns the highest version in both ranges, if any. */
  public OptionalInt common(ProtocolVersions others) {
    int common = Math.min(highest, others.highest);
    return common < Math.max(lowest, others.lowest) ? OptionalInt.empty() : OptionalInt.of(common);
  }

  @Override
  public String toString() {
    return lowest == highest ? "" + lowest : lowest + " to " + highest;
  }
}
