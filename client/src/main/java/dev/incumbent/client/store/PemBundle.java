package dev.incumbent.client.store;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jetbrains.annotations.ApiStatus;

/**
 * The keys, certificates and revocation lists in PEM text. Text between the blocks, and blocks of
 * other types, are ignored.
 *
 * <p>An error's message continues a sentence that names the file. It never quotes the text.
 */
@ApiStatus.Internal
public record PemBundle(
    List<PrivateKey> keys, List<X509Certificate> certificates, List<X509CRL> revocationLists) {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
  private static final String TRUNCATED = "is truncated: a PEM block has no end. Copy it again";
  private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

  /**
   * Parses PEM text.
   *
   * @throws IllegalArgumentException if it has no block, or a truncated, damaged or encrypted one
   */
  public static PemBundle parse(String text) {
    if (!BEGIN.matcher(text).find()) {
      throw new IllegalArgumentException(
          "contains no PEM block: expected text that starts with -----BEGIN");
    }
    return read(text, _ -> true);
  }

  /** Parses only the certificates, if any. The text may also hold a key that is not used. */
  static List<X509Certificate> certificatesIn(String text) {
    return read(text, "CERTIFICATE"::equals).certificates;
  }

  private static PemBundle read(String text, Predicate<String> wanted) {
    PemBundle bundle = new PemBundle(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    Matcher begin = BEGIN.matcher(text);
    int position = 0;
    while (begin.find(position)) {
      String type = begin.group(1);
      String marker = "-----END " + type + "-----";
      int end = text.indexOf(marker, begin.end());
      if (end < 0) {
        throw new IllegalArgumentException(TRUNCATED);
      }
      if (wanted.test(type)) {
        bundle.add(type, text.substring(begin.end(), end));
      }
      position = end + marker.length();
    }
    // Other text may follow the last block, such as the "---" of openssl s_client.
    String rest = text.substring(position).strip();
    if (!rest.isEmpty() && (rest.startsWith("-----BEGIN") || "-----BEGIN".startsWith(rest))) {
      throw new IllegalArgumentException(TRUNCATED);
    }
    return bundle;
  }

  private void add(String type, String body) {
    if (type.equals("ENCRYPTED PRIVATE KEY") || body.contains("Proc-Type: 4,ENCRYPTED")) {
      throw new IllegalArgumentException(
          "contains an encrypted private key: expected an unencrypted one. Convert it with"
              + " 'openssl pkcs8 -topk8 -nocrypt -in FILE -out key.pem'");
    }
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      switch (type) {
        case "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY" ->
            keys.add(PrivateKeys.decode(type, der(body)));
        case "CERTIFICATE" ->
            certificates.add(
                (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der(body))));
        case "X509 CRL" ->
            revocationLists.add((X509CRL) factory.generateCRL(new ByteArrayInputStream(der(body))));
        default -> {} // Such as EC PARAMETERS.
      }
    } catch (GeneralSecurityException | RuntimeException _) {
      throw new IllegalArgumentException(
          "has a damaged or unsupported " + type + " block. Copy or issue it again");
    }
  }

  private static byte[] der(String body) {
    return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
  }

  /** Returns PEM text: the private keys in PKCS #8, the certificates, then the revocation lists. */
  public String encode() {
    StringBuilder text = new StringBuilder();
    try {
      for (PrivateKey key : keys) {
        text.append(block("PRIVATE KEY", key.getEncoded()));
      }
      for (X509Certificate certificate : certificates) {
        text.append(block("CERTIFICATE", certificate.getEncoded()));
      }
      for (X509CRL list : revocationLists) {
        text.append(block("X509 CRL", list.getEncoded()));
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
    return text.toString();
  }

  private static String block(String type, byte[] der) {
    return "-----BEGIN "
        + type
        + "-----\n"
        + LINES.encodeToString(der)
        + "\n-----END "
        + type
        + "-----\n";
  }

  /** Leaves out the keys. */
  @Override
  public String toString() {
    return "a PEM file with " + certificates.size() + " certificates";
  }
}
