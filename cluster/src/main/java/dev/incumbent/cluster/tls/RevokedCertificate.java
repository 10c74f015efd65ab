package dev.incumbent.cluster.tls;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CRLReason;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * An entry of a revocation list, which can outlast the list.
 *
 * @param issuerKey the key of the CA that signed the list; empty if the credential lacks that CA,
 *     as it may an intermediate one. A new CA can reuse an old one's name and serial numbers
 * @param onHold whether the CA may take the revocation back
 */
record RevokedCertificate(
    X500Principal issuer, BigInteger serial, Optional<PublicKey> issuerKey, boolean onHold) {

  static Stream<RevokedCertificate> in(X509CRL list, List<X509Certificate> authorities) {
    Optional<PublicKey> key =
        authorities.stream()
            .map(X509Certificate::getPublicKey)
            .filter(it -> passes(() -> list.verify(it)))
            .findFirst();
    Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
    return Stream.ofNullable(entries)
        .flatMap(Set::stream)
        .map(entry ->
            new RevokedCertificate(
                Objects.requireNonNullElse(
                    entry.getCertificateIssuer(), list.getIssuerX500Principal()),
                entry.getSerialNumber(),
                entry.getCertificateIssuer() == null ? key : Optional.empty(),
                entry.getRevocationReason() == CRLReason.CERTIFICATE_HOLD));
  }

  boolean matches(X509Certificate certificate) {
    return serial.equals(certificate.getSerialNumber())
        && issuer.equals(certificate.getIssuerX500Principal())
        && issuerKey.map(key -> passes(() -> certificate.verify(key))).orElse(true);
  }

  private interface SignatureCheck {
    void run() throws GeneralSecurityException;
  }

  private static boolean passes(SignatureCheck check) {
    try {
      check.run();
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }
}
