package dev.incumbent.coordinators.s3;

import dev.incumbent.election.ElectionName;
import dev.incumbent.spi.CoordinatorUri;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Maps election names to keys. A byte that a server might interpret becomes {@code !} and two hex
 * digits. Servers that store objects as files allow 255 bytes between slashes, so a long key is
 * truncated and ends with {@code !!} and a hash.
 *
 * @param prefix the start of all keys, ending with a slash
 */
record S3ElectionKeys(String prefix) {
  private static final int MAX_READABLE = 150;
  private static final String HASHED = "!!";

  String of(ElectionName election) {
    String escaped = escape(election.value());
    return escaped.length() <= MAX_READABLE
        ? prefix + escaped
        : startOf(election.value()) + HASHED + sha256(escaped);
  }

  /** Returns the key prefix of the elections whose names start with {@code namePrefix}. */
  String startOf(String namePrefix) {
    String escaped = escape(namePrefix);
    return prefix + escaped.substring(0, Math.min(escaped.length(), MAX_READABLE));
  }

  /** Whether the key is truncated, so that only the record contains the full name. */
  boolean isHashed(String key) {
    return key.substring(prefix.length())
        .matches(".{" + MAX_READABLE + "}" + HASHED + "[0-9a-f]{64}");
  }

  /** Returns the name of a key that is not hashed; empty if no election has this key. */
  Optional<ElectionName> nameOf(String key) {
    try {
      String name = CoordinatorUri.decode(key.substring(prefix.length()).replace('!', '%'));
      return Optional.of(new ElectionName(name)).filter(it -> of(it).equals(key));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static String escape(String name) {
    StringBuilder key = new StringBuilder();
    for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
      boolean plain = b > 0 && (Character.isLetterOrDigit(b) || b == '-' || b == '_');
      if (plain || (b == '.' && !key.isEmpty())) {
        key.append((char) b);
      } else {
        key.append('!').append(HexFormat.of().withUpperCase().toHexDigits(b));
      }
    }
    return key.toString();
  }

  private static String sha256(String text) {
    try {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
