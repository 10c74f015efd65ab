package dev.incumbent.codec;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An immutable sequence of bytes, compared by content.
 *
 * <p>Thread-safe.
 */
public final class Bytes {
  /** The empty sequence. */
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] content;

  private Bytes(byte[] content) {
    this.content = content;
  }

  /** Returns a copy of {@code content}. */
  public static Bytes copyOf(byte[] content) {
    return content.length == 0 ? EMPTY : new Bytes(content.clone());
  }

  /** Returns the UTF-8 encoding of {@code text}. */
  public static Bytes utf8(String text) {
    return new Bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a copy of the range from {@code from} (inclusive) to {@code to} (exclusive). */
  public static Bytes copyOf(byte[] content, int from, int to) {
    return from == to ? EMPTY : new Bytes(Arrays.copyOfRange(content, from, to));
  }

  /** Returns the number of bytes. */
  public int length() {
    return content.length;
  }

  /** Returns the bytes in a new array. */
  public byte[] toArray() {
    return content.clone();
  }

  /** Decodes the bytes as UTF-8. Malformed input becomes the replacement character. */
  public String toUtf8() {
    return new String(content, StandardCharsets.UTF_8);
  }

  /** Copies the bytes into {@code target}, starting at index {@code at}. */
  public void copyTo(byte[] target, int at) {
    System.arraycopy(content, 0, target, at, content.length);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes bytes && Arrays.equals(content, bytes.content);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(content);
  }

  /** Returns only the length, because the content may be secret or long. */
  @Override
  public String toString() {
    return content.length + " bytes";
  }
}
