package dev.incumbent.agent;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * The token of an agent without {@code --token-file}, in a file that only its user can read. The
 * libraries derive the same path from their home directory and the agent's port.
 *
 * <p>The file outlives the agent. A new token at each start would lock out the applications of
 * another agent with that port, as on hosts that share a home directory.
 */
final class DefaultToken {
  private static final int BYTES = 32;

  private DefaultToken() {}

  /** The file's path, relative to the home directory. */
  static String name(int port) {
    return ".incumbent/agent-" + port + ".token";
  }

  /** Creates the token, unless the file has one that no other user can know. */
  static String readOrCreate(Path file) throws IOException {
    Path directory = Files.createDirectories(file.getParent());
    // Only its owner can read a temporary file, so it is also the model for an existing one.
    Path draft = Files.createTempFile(directory, "agent", ".tmp");
    try {
      if (!Files.getOwner(directory).equals(Files.getOwner(draft))) {
        throw new IOException("its directory belongs to another user");
      }
      if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && hasSameAccess(file, draft)) {
        String token = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        if (ApiAccess.TOKEN.matcher(token).matches()) {
          return token;
        }
      }
      byte[] random = new byte[BYTES];
      new SecureRandom().nextBytes(random);
      String token = HexFormat.of().formatHex(random);
      Files.move(Files.writeString(draft, token + "\n"), file, StandardCopyOption.ATOMIC_MOVE);
      return token;
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** On Windows, both inherit the permissions of the user's profile. */
  private static boolean hasSameAccess(Path file, Path model) throws IOException {
    return Files.getOwner(file).equals(Files.getOwner(model))
        && (Files.getFileAttributeView(file, PosixFileAttributeView.class) == null
            || Files.getPosixFilePermissions(file).equals(Files.getPosixFilePermissions(model)));
  }
}
