package dev.incumbent.certs;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.incumbent.client.store.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The PEM files that a store's URI names. The test is here because it needs certificates. */
class StoreTlsFilesTest {
  private final CertificateAuthority ca = CertificateAuthority.create();
  private final String credential = ca.credential(ca.issue("orders", "incumbent:observe"));
  private final String encrypted = credential.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY");

  @TempDir Path directory;

  private void load(String cert, String key) throws IOException {
    String certFile = Files.writeString(directory.resolve("cert.pem"), cert).toString();
    String keyFile = Files.writeString(directory.resolve("key.pem"), key).toString();
    var _ = TlsFiles.context(Map.of("ca", certFile, "cert", certFile, "key", keyFile));
  }

  @Test
  void ignoresAByteOrderMarkAndOpenSslsTextAroundTheBlocks() {
    String text = "\ufeff" + credential.replace("\n", "\r\n") + "---\nServer certificate\n---\n";
    assertThatCode(() -> load(text, text)).doesNotThrowAnyException();
  }

  /** {@code openssl pkcs12} writes such a file. */
  @Test
  void ignoresAnEncryptedKeyInTheCertificatesFile() {
    assertThatCode(() -> load(encrypted, credential)).doesNotThrowAnyException();
  }

  @Test
  void namesTheFileThatIsUnusable() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> load(credential, encrypted))
        .withMessageContainingAll("the key file", "key.pem' contains an encrypted private key");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> load(credential.substring(0, credential.length() - 50), credential))
        .withMessageContaining("cert.pem' is truncated");
  }
}
