package dev.incumbent.cluster.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.certs.KeyedCertificate;
import dev.incumbent.client.store.PemBundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CredentialLoadingTest {
  @TempDir Path directory;
  private TestCredentials credentials;
  private String node;

  @BeforeEach
  void create() throws IOException {
    credentials = new TestCredentials(directory);
    node = Files.readString(credentials.node());
  }

  @Test
  void namesWhatIsWrongWithAFile() throws IOException {
    KeyedCertificate leaf = credentials.authority.issue("node", "incumbent:node");
    String key = new PemBundle(List.of(leaf.key()), List.of(), List.of()).encode();
    String certificate = new PemBundle(List.of(), List.of(leaf.certificate()), List.of()).encode();
    String withoutKey = node.substring(node.indexOf("-----BEGIN CERTIFICATE"));

    assertRejected("", "contains no PEM block");
    assertRejected(node.substring(0, node.length() - 50), "is truncated");
    assertRejected(node + "-----BEG", "is truncated");
    assertRejected(node.replaceFirst("CERTIFICATE-----\\R....", "CERTIFICATE-----"), "damaged");
    assertRejected(withoutKey, "has no private key");
    assertRejected(key + node, "more than one private key");
    assertRejected(key + withoutKey, "does not belong to its certificate");
    assertRejected(key + certificate, "has no CA certificate");
    assertRejected(node.replace("PRIVATE KEY", "EC PRIVATE KEY"), "damaged");
    assertRejected(node.replace("PRIVATE KEY", "RSA PRIVATE KEY"), "damaged");
    assertRejected(
        node.replaceFirst("PRIVATE KEY-----", "$0\nProc-Type: 4,ENCRYPTED"), "an encrypted");
    assertRejected(node.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY"), "an encrypted");
    assertRejected(Files.readString(credentials.admin("anna")), "lacks the node permission");
    assertRejected(Files.readString(credentials.admin("old", Duration.ofHours(-1))), "expired at");
    assertRejected(CertificateAuthority.create().credential(leaf), "not signed by a trusted CA");
    assertThatThrownBy(() -> TestCredentials.client(directory.resolve("absent")))
        .hasMessageContaining("does not exist");
    assertThatThrownBy(() -> TestCredentials.client(directory))
        .hasMessageContaining("is not a regular file");
    assertThatThrownBy(() -> CredentialFiles.parse(node))
        .hasMessageContaining("expected the name of the file")
        .hasMessageNotContaining("BEGIN");
  }

  @Test
  void keepsThePreviousCredentialWhileTheFileIsHalfWritten() throws IOException {
    ReloadingCredential credential = reloading(credentials.node());
    TlsCredential first = credential.current();

    Files.writeString(credentials.node(), node.substring(0, node.indexOf("-----BEGIN X509 CRL")));
    credential.poll();
    assertThat(credential.current()).as("it parses, but may be incomplete").isSameAs(first);

    Files.writeString(credentials.node(), node.substring(0, node.length() - 50));
    credential.poll();
    credential.poll();
    assertThat(credential.current()).isSameAs(first);
    assertThat(credential.isStale()).isTrue();

    credentials.reissueNode();
    credential.poll();
    credential.poll();
    assertThat(credential.current()).isNotSameAs(first);
    assertThat(credential.isStale()).isFalse();
  }

  @Test
  void keepsARevocationThatACutOffOrOutdatedFileLacks() throws IOException {
    List<X509Certificate> leaver =
        List.of(credentials.authority.issue("leaver", "incumbent:admin").certificate());
    credentials.revoke("leaver");
    ReloadingCredential credential = reloading(credentials.node());
    List<Long> omitted = new ArrayList<>();

    for (String text : List.of(node.substring(0, node.indexOf("-----BEGIN X509 CRL")), node)) {
      TrustedIssuers before = credential.current().issuers();
      Files.writeString(credentials.node(), text);
      credential.poll();
      credential.poll();

      TrustedIssuers after = credential.current().issuers();
      assertThat(after).isNotSameAs(before);
      assertThatThrownBy(() -> after.check(leaver)).hasMessageContaining("'leaver' is revoked");
      omitted.add(after.omittedSince(before));
    }
    assertThat(omitted).as("it is reported once").containsExactly(1L, 0L);
  }

  @Test
  void followsTheSymbolicLinksThatKubernetesSwaps() throws IOException {
    TestCredentials.write(directory.resolve("v1/node.pem"), node);
    TestCredentials.write(directory.resolve("v2/node.pem"), node.replace("\n", "\r\n"));
    Path data = Files.createSymbolicLink(directory.resolve("..data"), Path.of("v1"));
    Path mounted = directory.resolve("mounted.pem");
    ReloadingCredential credential =
        reloading(Files.createSymbolicLink(mounted, Path.of("..data/node.pem")));
    TlsCredential first = credential.current();

    Path next = Files.createSymbolicLink(directory.resolve("..next"), Path.of("v2"));
    Files.move(next, data, StandardCopyOption.ATOMIC_MOVE);
    credential.poll();
    credential.poll();

    assertThat(credential.current()).isNotSameAs(first);
  }

  private static ReloadingCredential reloading(Path file) {
    return new ReloadingCredential(new CredentialFiles(List.of(file)), true);
  }

  private void assertRejected(String text, String why) {
    Path file = TestCredentials.write(directory.resolve("bad.pem"), text);
    assertThatThrownBy(() -> reloading(file))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(file.toString(), why)
        .hasMessageNotContaining(node.lines().skip(1).findFirst().orElseThrow());
  }
}
