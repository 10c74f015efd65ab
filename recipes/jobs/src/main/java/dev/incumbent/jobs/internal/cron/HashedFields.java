package dev.incumbent.jobs.internal.cron;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Replaces Jenkins's {@code H} by values that depend on a job's name. The hash is fixed (J-7):
 * replicas of different versions must resolve an expression alike.
 *
 * <p>Number the fields from 0 (second) to 5 (weekday), also if the second is left out. The hash
 * {@code h} of field {@code i} is bytes {@code 4i} to {@code 4i+3} of the SHA-256 digest of the
 * name in UTF-8, read as an unsigned big-endian number. {@code H(a-b)} is {@code a + h mod
 * (b-a+1)}, and {@code H(a-b)/n} is every nth value from {@code a + h mod n} up to {@code b}.
 */
public final class HashedFields {
  private static final Pattern ANY = Pattern.compile("(?i)\\bH\\b");
  private static final Pattern ITEM =
      Pattern.compile("(?i)H(?:\\((\\d{1,9})-(\\d{1,9})\\))?(?:/(\\d{1,9}))?");

  /**
   * @param last the end of the range of a plain {@code H}
   * @param max the largest end of an explicit range
   */
  private record Field(String name, int min, int last, int max) {}

  private static final List<Field> FIELDS =
      List.of(
          new Field("second", 0, 59, 59),
          new Field("minute", 0, 59, 59),
          new Field("hour", 0, 23, 23),
          new Field("day", 1, 28, 28),
          new Field("month", 1, 12, 12),
          new Field("weekday", 0, 6, 7));

  private static final int DAY = 3;

  private HashedFields() {}

  public static boolean occurIn(String expression) {
    return ANY.matcher(expression).find();
  }

  /**
   * Returns the expression with the values that each {@code H} has for this name.
   *
   * @throws IllegalArgumentException with the reason, if the expression is malformed
   */
  public static String resolve(String expression, String name) {
    ByteBuffer digest = ByteBuffer.wrap(sha256(name));
    return resolve(expression, it -> Integer.toUnsignedLong(digest.getInt(it * Integer.BYTES)));
  }

  /** What other names would give: each day, month and weekday at least once, at the first time. */
  public static Stream<String> sample(String expression) {
    return LongStream.range(0, FIELDS.get(DAY).last())
        .mapToObj(hash -> resolve(expression, field -> field < DAY ? 0 : hash))
        .distinct();
  }

  private static String resolve(String expression, IntToLongFunction hashOfField) {
    String[] fields = expression.split(" ", -1);
    if (fields.length != 5 && fields.length != 6) {
      throw new IllegalArgumentException("it does not have 5 or 6 fields");
    }
    for (int i = 0; i < fields.length; i++) {
      int index = i + FIELDS.size() - fields.length;
      long hash = hashOfField.applyAsLong(index);
      fields[i] =
          Arrays.stream(fields[i].split(",", -1))
              .map(item -> occurIn(item) ? resolveItem(item, FIELDS.get(index), hash) : item)
              .collect(Collectors.joining(","));
    }
    return String.join(" ", fields);
  }

  private static String resolveItem(String item, Field field, long hash) {
    Matcher parts = ITEM.matcher(item);
    if (!parts.matches()) {
      throw new IllegalArgumentException(item + " is none of H, H(0-29), H/15 and H(0-29)/15");
    }
    int from = Integer.parseInt(Objects.requireNonNullElse(parts.group(1), "" + field.min()));
    int to = Integer.parseInt(Objects.requireNonNullElse(parts.group(2), "" + field.last()));
    if (from < field.min() || from > to || to > field.max()) {
      throw new IllegalArgumentException(
          "the %s %s needs an ascending range within %s-%s"
              .formatted(field.name(), item, field.min(), field.max()));
    }
    int size = to - from + 1;
    int step = parts.group(3) == null ? size : Integer.parseInt(parts.group(3));
    // Jenkins reads H/1 as H, although it looks like *.
    if (parts.group(3) != null && (step < 2 || step > size)) {
      throw new IllegalArgumentException(
          "the %s %s needs a step of at least 2 and at most %s, or none"
              .formatted(field.name(), item, size));
    }
    int first = from + (int) (hash % step);
    // The library rejects 0-7/7, which has Sunday twice.
    return WrappingRanges.range(first, Math.min(to, first + field.last() - field.min()), step);
  }

  private static byte[] sha256(String name) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has SHA-256.", e);
    }
  }
}
