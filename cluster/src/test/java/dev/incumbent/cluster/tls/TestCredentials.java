package dev.incumbent.cluster.tls;

import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.certs.KeyedCertificate;
import dev.incumbent.certs.Validity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** A CA, and the credential files that it issues into a directory. */
public final class TestCredentials {
  public final CertificateAuthority authority = CertificateAuthority.create();

  private final Path directory;
  private KeyedCertificate node = authority.issue("node", "incumbent:node");

  public TestCredentials(Path directory) {
    this.directory = directory;
    writeNode();
  }

  public Path node() {
    return directory.resolve("node.pem");
  }

  /** Rewrites the node's file with the CA's current roots and revocation lists. */
  public void writeNode() {
    write(node(), authority.credential(node));
  }

  public void reissueNode() {
    node = authority.issue("node", "incumbent:node");
    writeNode();
  }

  public void revoke(String name) {
    authority.revoke(name);
    writeNode();
  }

  public Path admin(String name) {
    return admin(name, Duration.ofDays(365));
  }

  public Path admin(String name, Duration lifetime) {
    KeyedCertificate leaf =
        authority.issue(name, List.of("incumbent:admin"), Validity.of(lifetime));
    return write(directory.resolve(name + ".pem"), authority.credential(leaf));
  }

  public static Path write(Path file, String text) {
    try {
      Files.createDirectories(file.getParent());
      Path temporary = Files.writeString(Path.of(file + ".new"), text);
      return Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static TransportSecurity client(Path... files) {
    return TransportSecurity.ofClient(Optional.of(new CredentialFiles(List.of(files))));
  }

  public static TransportSecurity server(Path... files) {
    return TransportSecurity.ofNode(Optional.of(new CredentialFiles(List.of(files))), false);
  }

  /** For a client that is not Incumbent's, and so resumes sessions and checks nothing itself. */
  public static SSLContext context(Path file) {
    CredentialFiles files = new CredentialFiles(List.of(file));
    return new TlsCredential(files, files.read(), Optional.empty()).context();
  }
}
