package dev.incumbent.cluster.folder;

import dev.incumbent.time.RandomSource;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jetbrains.annotations.ApiStatus;

/**
 * A random 128-bit id of a node, a cluster, or one start of a node. It is written as 32 hexadecimal
 * digits.
 */
@ApiStatus.Internal
public record RandomId(long high, long low) implements Comparable<RandomId> {
  /** The length of the text form. */
  public static final int TEXT_LENGTH = 32;

  private static final Pattern TEXT = Pattern.compile("[0-9a-f]{" + TEXT_LENGTH + "}");

  /** Generates a random id. */
  public static RandomId draw(RandomSource random) {
    return new RandomId(random.nextLong(), random.nextLong());
  }

  /** Returns whether {@link #parse} accepts the text. */
  public static boolean isText(String text) {
    return TEXT.matcher(text).matches();
  }

  /**
   * Parses the output of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static RandomId parse(String text) {
    if (!isText(text)) {
      throw new IllegalArgumentException(
          "id '" + text + "' is malformed: expected " + TEXT_LENGTH + " hexadecimal digits");
    }
    return new RandomId(
        Long.parseUnsignedLong(text, 0, TEXT_LENGTH / 2, 16),
        Long.parseUnsignedLong(text, TEXT_LENGTH / 2, TEXT_LENGTH, 16));
  }

  /** Returns this id plus one: the next marker of the same start. */
  RandomId next() {
    return new RandomId(high, low + 1);
  }

  /** Returns whether this id equals {@code other}, or results from incrementing it. */
  boolean isFrom(RandomId other) {
    return high == other.high && low - other.low >= 0;
  }

  /** Returns the same bits as a UUID, which the engine uses as its group id. */
  public UUID toUuid() {
    return new UUID(high, low);
  }

  @Override
  public int compareTo(RandomId other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  @Override
  public String toString() {
    return String.format("%016x%016x", high, low);
  }
}
