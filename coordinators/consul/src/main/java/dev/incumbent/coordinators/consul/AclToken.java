package dev.incumbent.coordinators.consul;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The ACL token for the next request. A token file is read for every request, so a rotated token is
 * used immediately. While the file is missing or half written, the last token stays in use.
 *
 * <p>Threads: thread-safe.
 */
final class AclToken {
  /** The characters that are valid in an HTTP header. */
  private static final Pattern FORM = Pattern.compile("[!-~]+");

  private static final int MAX_BYTES = 4_096;

  private final Optional<Path> file;
  private volatile Optional<String> last;

  /**
   * @param initial used until the file, if there is one, holds a token
   */
  AclToken(Optional<String> initial, Optional<Path> file) {
    this.last = initial;
    this.file = file;
  }

  static boolean isValid(String token) {
    return FORM.matcher(token).matches();
  }

  Optional<String> current() {
    file.flatMap(AclToken::read).ifPresent(it -> last = Optional.of(it));
    return last;
  }

  /** The token file, if one is configured and holds no token now. */
  Optional<Path> unusableFile() {
    return file.filter(it -> read(it).isEmpty());
  }

  private static Optional<String> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String token = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8).strip();
      return Optional.of(token).filter(AclToken::isValid);
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
