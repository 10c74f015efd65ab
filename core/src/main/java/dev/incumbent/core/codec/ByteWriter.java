package dev.incumbent.core.codec;

import dev.incumbent.codec.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/**
 * Writes the primitives that all of Incumbent's formats consist of. {@link ByteReader} reads them.
 *
 * <p>The encoding is canonical, so equal values have equal bytes on every node. A number is the
 * shortest LEB128 of its 64 bits, after zigzag encoding if it is signed. A string or byte sequence
 * is its length and its bytes. A list is its count and its elements. An optional value is a 0 byte,
 * or a 1 byte and the value.
 *
 * <p>Each write returns the writer. Not thread-safe. It throws {@link CodecException} if the output
 * would exceed the writer's limit or a field would exceed {@link #MAX_FIELD_BYTES}, and is unusable
 * afterwards.
 */
public final class ByteWriter {
  /** The maximum size of one string or byte sequence. */
  public static final int MAX_FIELD_BYTES = 16 * 1024 * 1024;

  /** The default limit on a writer's output. */
  public static final int DEFAULT_MAX_BYTES = 64 * 1024 * 1024;

  private static final int FIRST_CAPACITY = 128;

  private final int maxBytes;
  private byte[] buffer;
  private int size;

  /** A writer of at most {@link #DEFAULT_MAX_BYTES}. */
  public ByteWriter() {
    this(DEFAULT_MAX_BYTES);
  }

  /** A writer of at most {@code maxBytes}. */
  public ByteWriter(int maxBytes) {
    this.maxBytes = maxBytes;
    this.buffer = new byte[Math.min(FIRST_CAPACITY, maxBytes)];
  }

  /** One byte, 0 to 255. */
  public ByteWriter u8(int value) {
    if (value < 0 || value > 0xff) {
      throw new CodecException(size, "a byte from 0 to 255 to write, not " + value);
    }
    reserve(1);
    buffer[size++] = (byte) value;
    return this;
  }

  /** One byte: 0 for false, 1 for true. */
  public ByteWriter bool(boolean value) {
    return u8(value ? 1 : 0);
  }

  /** Eight bytes, the most significant first. Use it for random values. */
  public ByteWriter fixed64(long value) {
    reserve(Long.BYTES);
    for (int shift = 56; shift >= 0; shift -= 8) {
      buffer[size++] = (byte) (value >>> shift);
    }
    return this;
  }

  /** Any long in one to ten bytes. Small non-negative values are the shortest. */
  public ByteWriter varint(long value) {
    reserve(varintBytes(value));
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      buffer[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[size++] = (byte) rest;
    return this;
  }

  /** Any long in one to ten bytes. Values near zero, of either sign, are the shortest. */
  public ByteWriter zigzag(long value) {
    return varint((value << 1) ^ (value >> 63));
  }

  /**
   * A string as UTF-8. An unpaired surrogate, which UTF-8 cannot encode, becomes a question mark.
   */
  public ByteWriter string(String value) {
    return field(value.getBytes(StandardCharsets.UTF_8));
  }

  /** A byte sequence. */
  public ByteWriter bytes(Bytes value) {
    beginField(value.length());
    value.copyTo(buffer, size);
    size += value.length();
    return this;
  }

  /** A list: its count, then each element. */
  public <T> ByteWriter list(List<T> values, BiConsumer<ByteWriter, ? super T> element) {
    varint(values.size());
    for (T value : values) {
      element.accept(this, value);
    }
    return this;
  }

  /** A value that may be absent. */
  public <T> ByteWriter optional(Optional<T> value, BiConsumer<ByteWriter, ? super T> present) {
    bool(value.isPresent());
    if (value.isPresent()) {
      present.accept(this, value.get());
    }
    return this;
  }

  /** A number that may be absent. */
  public ByteWriter optionalLong(OptionalLong value) {
    bool(value.isPresent());
    return value.isPresent() ? varint(value.getAsLong()) : this;
  }

  /** The number of bytes written. */
  public int size() {
    return size;
  }

  /** A copy of the bytes written. */
  public byte[] toArray() {
    return Arrays.copyOf(buffer, size);
  }

  /** The bytes written. */
  public Bytes toBytes() {
    return Bytes.copyOf(buffer, 0, size);
  }

  /** Copies the written bytes to a stream. */
  void writeTo(OutputStream out) throws IOException {
    out.write(buffer, 0, size);
  }

  /** A byte sequence, from an array. */
  public ByteWriter field(byte[] content) {
    beginField(content.length);
    System.arraycopy(content, 0, buffer, size, content.length);
    size += content.length;
    return this;
  }

  /** Writes the field's length, and reserves space for its content. */
  private void beginField(int length) {
    if (length > MAX_FIELD_BYTES) {
      throw new CodecException(
          size, "at most " + MAX_FIELD_BYTES + " bytes in a field, not " + length);
    }
    varint(length);
    reserve(length);
  }

  private void reserve(int bytes) {
    long needed = (long) size + bytes;
    if (needed > maxBytes) {
      throw new CodecException(size, "at most " + maxBytes + " bytes in total");
    }
    if (needed > buffer.length) {
      long capacity = Math.min(maxBytes, Math.max(needed, 2L * buffer.length));
      buffer = Arrays.copyOf(buffer, (int) capacity);
    }
  }

  private static int varintBytes(long value) {
    return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
  }
}
