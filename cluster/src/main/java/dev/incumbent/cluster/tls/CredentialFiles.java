package dev.incumbent.cluster.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The PEM files that together hold a credential: a private key, its certificate, the trusted CAs,
 * and optionally revocation lists. Usually this is one file.
 */
public record CredentialFiles(List<Path> paths) {
  private static final int MAX_BYTES = 4 << 20;

  public CredentialFiles {
    paths = List.copyOf(paths);
    if (paths.isEmpty()) {
      throw new IllegalArgumentException("the credential names no file: expected a PEM file");
    }
  }

  /**
   * Parses one file name, or several separated by commas.
   *
   * @throws IllegalArgumentException if a name is empty or invalid
   */
  public static CredentialFiles parse(String names) {
    if (names.contains("-----BEGIN")) {
      throw new IllegalArgumentException(
          "the credential is PEM text: expected the name of the file that contains it");
    }
    List<Path> paths = new ArrayList<>();
    for (String name : names.split(",", -1)) {
      if (name.isBlank()) {
        throw new IllegalArgumentException(
            "the credential has an empty file name: expected FILE or KEY,CERTIFICATE,CA");
      }
      try {
        paths.add(Path.of(name.strip()));
      } catch (InvalidPathException e) {
        throw new IllegalArgumentException(
            "the credential's file name is invalid: " + e.getReason());
      }
    }
    return new CredentialFiles(paths);
  }

  /** Returns the text of each file, following symbolic links as they are now. */
  List<String> read() {
    return paths.stream().map(CredentialFiles::read).toList();
  }

  private static String read(Path path) {
    try {
      if (!Files.readAttributes(path, BasicFileAttributes.class).isRegularFile()) {
        throw unreadable(path, "is not a regular file: expected a PEM file");
      }
      try (InputStream in = Files.newInputStream(path)) {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
          throw unreadable(path, "is larger than 4 MiB: expected a PEM file");
        }
        return new String(bytes, StandardCharsets.ISO_8859_1);
      }
    } catch (NoSuchFileException _) {
      throw unreadable(path, "does not exist. Create it with 'incumbent certs', or fix the path");
    } catch (AccessDeniedException _) {
      throw unreadable(path, "is not readable. Give this user read access to it");
    } catch (IOException e) {
      throw unreadable(path, "cannot be read: " + e.getMessage());
    }
  }

  static IllegalArgumentException unreadable(Path path, String problem) {
    return new IllegalArgumentException("credential file '" + path + "' " + problem);
  }

  /** Returns the error for a credential that was read but cannot be used. */
  IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException("credential '" + this + "' " + problem);
  }

  /** Returns the form that {@link #parse} accepts. */
  @Override
  public String toString() {
    return paths.stream().map(Path::toString).collect(Collectors.joining(","));
  }
}
