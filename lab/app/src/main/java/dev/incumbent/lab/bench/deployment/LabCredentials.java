package dev.incumbent.lab.bench.deployment;

import dev.incumbent.certs.CertificateAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Credentials for one run, from a CA that exists only in memory. */
public record LabCredentials(Path node, Path admin) {
  /** Writes both files into that directory. */
  public static LabCredentials create(Path directory) {
    CertificateAuthority authority = CertificateAuthority.create();
    try {
      return new LabCredentials(
          write(authority, directory, "node"), write(authority, directory, "admin"));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the credentials to " + directory, e);
    }
  }

  private static Path write(CertificateAuthority authority, Path directory, String permission)
      throws IOException {
    String text = authority.credential(authority.issue(permission, "incumbent:" + permission));
    return Files.writeString(directory.resolve(permission + ".pem"), text);
  }

  /** The query string that a client appends to the cluster's URI. */
  public String query() {
    return "?credential=" + admin.toUri().getRawPath();
  }
}
