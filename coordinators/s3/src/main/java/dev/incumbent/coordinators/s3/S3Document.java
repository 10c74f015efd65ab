package dev.incumbent.coordinators.s3;

import dev.incumbent.spi.CoordinatorUri;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jetbrains.annotations.ApiStatus;

/**
 * The format of every object that Incumbent writes: one header line, then the content. It is public
 * only for the S3 fence, and is not a supported API.
 *
 * <pre>
 * KIND name=value name=value write=RANDOM
 * CONTENT
 * </pre>
 *
 * <p>An ETag is usually a hash of the body, so an old one would match again if the same bytes
 * recurred. The random {@code write} field prevents that, and identifies the write.
 */
@ApiStatus.Internal
public final class S3Document {
  /** Enough for the longest names, percent-encoded. */
  public static final int MAX_HEADER_BYTES = 4_096;

  private static final String WRITE = "write";

  private final Map<String, String> fields;
  private final byte[] bytes;
  private final int contentStart;

  private S3Document(Map<String, String> fields, byte[] bytes, int contentStart) {
    this.fields = fields;
    this.bytes = bytes;
    this.contentStart = contentStart;
  }

  /** Returns a document with a unique {@code write} field. */
  public static S3Document of(String kind, Map<String, String> values, byte[] content) {
    Map<String, String> fields = new TreeMap<>(values);
    fields.put(WRITE, UUID.randomUUID().toString());
    StringBuilder line = new StringBuilder(kind);
    fields.forEach((name, value) -> {
      String encoded = URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
      line.append(' ').append(name).append('=').append(encoded);
    });
    byte[] header = line.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    byte[] bytes = Arrays.copyOf(header, header.length + content.length);
    System.arraycopy(content, 0, bytes, header.length, content.length);
    return new S3Document(fields, bytes, header.length);
  }

  /**
   * Parses an object, or its first {@link #MAX_HEADER_BYTES}.
   *
   * @throws IllegalArgumentException if it is not a document of that kind
   */
  public static S3Document parse(String kind, byte[] bytes) {
    String start =
        new String(bytes, 0, Math.min(bytes.length, MAX_HEADER_BYTES), StandardCharsets.ISO_8859_1);
    int end = start.indexOf('\n');
    if (end < 0 || !start.startsWith(kind + " ")) {
      throw new IllegalArgumentException("its first line does not start with '" + kind + "'");
    }
    Map<String, String> fields = new TreeMap<>();
    for (String field : start.substring(0, end).split(" ", -1)) {
      String[] parts = field.split("=", 2);
      if (parts.length == 2) {
        fields.put(parts[0], CoordinatorUri.decode(parts[1]));
      }
    }
    return new S3Document(fields, bytes, end + 1);
  }

  /**
   * Returns a field of the header.
   *
   * @throws IllegalArgumentException if it is missing
   */
  public String field(String name) {
    String value = fields.get(name);
    if (value == null) {
      throw new IllegalArgumentException("its first line has no field '" + name + "'");
    }
    return value;
  }

  /** Returns a copy of what follows the header. */
  public byte[] content() {
    return Arrays.copyOfRange(bytes, contentStart, bytes.length);
  }

  /** Returns whether both come from the same call of {@link #of}. */
  public boolean isSameWriteAs(S3Document other) {
    return field(WRITE).equals(other.fields.get(WRITE));
  }

  byte[] bytes() {
    return bytes;
  }
}
