package dev.incumbent.fencing;

/**
 * A number that orders the leaderships of an election: a later grant always has a larger token
 * (S-1).
 *
 * <p>Tokens range from 1 to 2^53 − 1, so that stores that compare numbers as doubles (Lua, JSON)
 * order them correctly.
 *
 * <p>Immutable and thread-safe.
 */
public record FencingToken(long value) implements Comparable<FencingToken> {
  /** The largest token, 2^53 − 1. */
  public static final long MAX_VALUE = (1L << 53) - 1;

  /**
   * The number of remaining tokens below which an operator should be warned: 2^40. Each restore of
   * the coordinator uses up at least 2^32 tokens.
   */
  public static final long FEW = 1L << 40;

  public FencingToken {
    if (value < 1 || value > MAX_VALUE) {
      throw new IllegalArgumentException(
          "token " + value + " is out of range: expected 1 to " + MAX_VALUE);
    }
  }

  /** Returns how many tokens remain above {@code last}. Pass 0 if none has been granted. */
  public static long left(long last) {
    return MAX_VALUE - last;
  }

  /**
   * Returns the highest floor that can be set without forcing, given the largest token so far. That
   * floor uses up half of the remaining tokens, rounded up.
   */
  public static long highestFloor(long last) {
    return last + (left(last) + 1) / 2;
  }

  @Override
  public int compareTo(FencingToken other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}
