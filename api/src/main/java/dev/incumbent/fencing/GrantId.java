package dev.incumbent.fencing;

import java.util.HexFormat;

/**
 * A random 128-bit number that distinguishes two grants with the same token. Such grants occur only
 * if a coordinator's data was rolled back to a copy without its knowledge (S-1).
 *
 * <p>Its text form is 32 lowercase hexadecimal digits. Immutable and thread-safe.
 */
public record GrantId(long high, long low) {
  private static final int TEXT_LENGTH = 32;

  /**
   * Parses a grant id from its text form.
   *
   * @throws IllegalArgumentException if {@code text} is not 32 hexadecimal digits
   */
  public static GrantId parse(String text) {
    if (text.length() != TEXT_LENGTH || !text.chars().allMatch(c -> Character.digit(c, 16) >= 0)) {
      throw new IllegalArgumentException(
          "grant '" + text + "' is not a grant id: expected 32 hexadecimal digits");
    }
    return new GrantId(
        Long.parseUnsignedLong(text, 0, 16, 16), Long.parseUnsignedLong(text, 16, TEXT_LENGTH, 16));
  }

  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(high).concat(hex.toHexDigits(low));
  }
}
