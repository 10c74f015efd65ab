package dev.incumbent.agent;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.UserPrincipal;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The token of an agent without {@code --token-file}, in a file that only its user can read. The
 * libraries derive the same path from their home directory and the agent's port, and read it for
 * each call.
 *
 * <p>Each start replaces the token, because applications have sent the earlier one to any program
 * that took the port in the meantime. Thread-safe.
 */
final class DefaultToken {
  private static final int BYTES = 32;

  private final Path file;
  private final UserPrincipal user;
  private final String value;

  private DefaultToken(Path file, UserPrincipal user, String value) {
    this.file = file;
    this.user = user;
    this.value = value;
  }

  /** The file's path, relative to the home directory. */
  static String name(int port) {
    return ".incumbent/agent-" + port + ".token";
  }

  static DefaultToken create(Path file) throws IOException {
    Path directory = Files.createDirectories(file.getParent());
    // Only its owner can read a temporary file.
    Path draft = Files.createTempFile(directory, "agent", ".tmp");
    try {
      UserPrincipal user = Files.getOwner(draft);
      if (!Files.getOwner(directory).equals(user)) {
        throw new IOException("its directory belongs to another user");
      }
      byte[] random = new byte[BYTES];
      new SecureRandom().nextBytes(random);
      String value = HexFormat.of().formatHex(random);
      Files.move(Files.writeString(draft, value + "\n"), file, StandardCopyOption.ATOMIC_MOVE);
      return new DefaultToken(file, user, value);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  String value() {
    return value;
  }

  /**
   * What the libraries send now. Another agent of this user may have replaced the file, on a host
   * that shares the home directory, or before it found the port in use.
   */
  Optional<String> findInFile() {
    try {
      if (!Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(user)) {
        return Optional.empty();
      }
      return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1).strip())
          .filter(ApiAccess.TOKEN.asMatchPredicate());
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
