package dev.incumbent.cli.certs;

import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.certs.KeyedCertificate;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.client.store.PemBundle;
import dev.incumbent.core.access.Principal;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * A CA's file and the {@code node.pem} beside it. It is locked against other processes until it is
 * closed, because a lost update would leave a certificate that cannot be revoked.
 */
final class CaDirectory implements AutoCloseable {
  static final String CA_FILE = "ca.pem";
  static final String NODE_FILE = "node.pem";

  /** The name in the nodes' certificate. */
  static final String NODE = "node";

  private final Path file;
  private final FileChannel lock;
  private final CertificateAuthority authority;

  private CaDirectory(Path file, FileChannel lock, CertificateAuthority authority) {
    this.file = file;
    this.lock = lock;
    this.authority = authority;
  }

  /** Waits for the lock, and reads the CA. */
  static CaDirectory open(Path file) {
    // Reject any other file before creating a lock file beside it.
    var _ = read(file);
    try {
      FileChannel lock =
          FileChannel.open(
              file.toRealPath().resolveSibling(".ca.lock"),
              StandardOpenOption.CREATE,
              StandardOpenOption.WRITE);
      try {
        var held = lock.lock();
        return new CaDirectory(file, held.channel(), read(file));
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw KeyFiles.failure("update", file, e);
    }
  }

  static CertificateAuthority read(Path file) {
    try {
      return CertificateAuthority.parse(KeyFiles.read(file));
    } catch (IllegalArgumentException e) {
      throw CommandFailedException.badInput(
          "cannot use '%s' as the CA: it %s. Pass the ca.pem that 'incumbent certs init' created"
              .formatted(file, e.getMessage()));
    }
  }

  CertificateAuthority authority() {
    return authority;
  }

  Path file() {
    return file;
  }

  Path nodeFile() {
    return file.resolveSibling(NODE_FILE);
  }

  /** Returns the certificates issued under that name, oldest first. */
  List<X509Certificate> issuedTo(String name) {
    return authority.issued().stream().filter(it -> Principal.of(it).name().equals(name)).toList();
  }

  /** Returns empty if there is no {@code node.pem}, and fails if it is not this CA's. */
  Optional<KeyedCertificate> findNode() {
    if (!Files.exists(nodeFile())) {
      return Optional.empty();
    }
    PemBundle node = parse(nodeFile());
    if (node.keys().size() != 1 || !issuedTo(NODE).contains(node.certificates().getFirst())) {
      throw CommandFailedException.badInput(
          "'%s' is not a node credential of the CA '%s'. Put the cluster's node.pem there"
              .formatted(nodeFile(), file));
    }
    return Optional.of(
        new KeyedCertificate(node.keys().getFirst(), node.certificates().getFirst()));
  }

  KeyedCertificate node() {
    return findNode()
        .orElseThrow(() ->
            CommandFailedException.badInput(
                "'%s' does not exist. Copy it from a node, or create a new one with 'incumbent certs rotate'"
                    .formatted(nodeFile())));
  }

  /** Reads a file that has at least one certificate. */
  static PemBundle parse(Path file) {
    PemBundle bundle;
    try {
      bundle = PemBundle.parse(KeyFiles.read(file));
    } catch (IllegalArgumentException e) {
      throw CommandFailedException.badInput("'" + file + "' " + e.getMessage());
    }
    if (bundle.certificates().isEmpty()) {
      throw CommandFailedException.badInput("'" + file + "' has no certificate: expected PEM text");
    }
    return bundle;
  }

  void save() {
    KeyFiles.replace(file, authority.encode());
  }

  /** Saves the CA first, so that it knows every certificate that exists. */
  void saveWith(KeyedCertificate node) {
    save();
    KeyFiles.replace(nodeFile(), authority.credential(node));
  }

  /** The step that follows every change of {@code node.pem}. */
  String copyStep() {
    return "copy " + nodeFile() + " to every node. They reload it without a restart.";
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      throw KeyFiles.failure("unlock", file, e);
    }
  }
}
