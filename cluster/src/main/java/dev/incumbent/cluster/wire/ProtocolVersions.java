package dev.incumbent.cluster.wire;

import java.util.OptionalInt;

/**
 * The versions of a protocol that one side speaks. Both sides use the highest that they have in
 * common.
 */
public record ProtocolVersions(int lowest, int highest) {
  public ProtocolVersions {
    if (lowest < 0 || lowest > highest) {
      throw new IllegalArgumentException(
          "the version range " + lowest + " to " + highest + " is empty");
    }
  }

  /** Just one. */
  public static ProtocolVersions only(int version) {
    return new ProtocolVersions(version, version);
  }

  /** The one to use with whoever speaks the others; empty if there is none. */
  public OptionalInt common(ProtocolVersions others) {
    int common = Math.min(highest, others.highest);
    return common < Math.max(lowest, others.lowest) ? OptionalInt.empty() : OptionalInt.of(common);
  }

  @Override
  public String toString() {
    return lowest == highest ? "" + lowest : lowest + " to " + highest;
  }
}
