package dev.incumbent.cluster.tls;

import dev.incumbent.core.access.Principal;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CRL;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;

/**
 * The CAs and revocation lists of a credential. A list counts because it is in the credential, so
 * it applies even after its next update was due.
 *
 * <p>A revocation outlasts a reload, because a file that is cut off or outdated still parses. Only
 * a certificate on hold is released, by a list of its CA that omits it. Memory is bounded by the
 * number of certificates that the CAs have revoked. Thread-safe.
 */
final class TrustedIssuers {
  private static final int MAX_REMEMBERED = 16_384;

  private final List<X509Certificate> authorities;
  private final List<X509CRL> revocationLists;
  private final Set<RevokedCertificate> listed;

  /** The revocations that only earlier versions of the credential had. */
  private final Set<RevokedCertificate> kept;

  /** Many connections share a certificate, and all are checked again after a reload. */
  private final Map<List<X509Certificate>, Instant> accepted = new ConcurrentHashMap<>();

  TrustedIssuers(
      List<X509Certificate> authorities,
      List<X509CRL> revocationLists,
      Optional<TrustedIssuers> previous) {
    this.authorities = List.copyOf(authorities);
    this.revocationLists = List.copyOf(revocationLists);
    listed =
        revocationLists.stream()
            .flatMap(list -> RevokedCertificate.in(list, authorities))
            .collect(Collectors.toSet());
    List<X500Principal> withList =
        revocationLists.stream().map(X509CRL::getIssuerX500Principal).toList();
    kept =
        previous.stream()
            .flatMap(it -> Stream.concat(it.listed.stream(), it.kept.stream()))
            .filter(it -> !listed.contains(it) && !(it.onHold() && withList.contains(it.issuer())))
            .collect(Collectors.toSet());
  }

  /** Counts the revocations that {@code previous} listed and this omits, except a dropped CA's. */
  long omittedSince(TrustedIssuers previous) {
    List<PublicKey> trusted = authorities.stream().map(X509Certificate::getPublicKey).toList();
    return kept.stream()
        .filter(it ->
            previous.listed.contains(it) && it.issuerKey().map(trusted::contains).orElse(true))
        .count();
  }

  /** The JDK's checks for the handshake: signatures, validity and key usage. */
  TrustManager[] trustManagers() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate authority : authorities) {
      store.setCertificateEntry("ca-" + store.size(), authority);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return factory.getTrustManagers();
  }

  /**
   * Checks that a chain leads to a trusted CA now, and that nothing on the way is revoked or
   * expired. A resumed TLS session skips the handshake's checks, but not this one.
   *
   * @param chain the holder's certificate first
   * @return when the first certificate on the way expires
   * @throws CertificateException with a message for the holder
   */
  Instant check(List<X509Certificate> chain) throws CertificateException {
    Instant known = accepted.get(chain);
    if (known != null && Instant.now().isBefore(known)) {
      return known;
    }
    X509Certificate leaf = chain.getFirst();
    requireUsable(leaf);
    List<X509Certificate> path = pathOf(chain);
    for (X509Certificate certificate : path) {
      requireUsable(certificate);
    }
    Instant expiry = earliestExpiry(path);
    if (accepted.size() >= MAX_REMEMBERED) {
      accepted.clear();
    }
    accepted.put(chain, expiry);
    return expiry;
  }

  private List<X509Certificate> pathOf(List<X509Certificate> chain) throws CertificateException {
    Set<TrustAnchor> anchors =
        authorities.stream()
            .filter(it -> !isRevoked(it) && Instant.now().isBefore(expiryOf(it)))
            .map(it -> new TrustAnchor(it, null))
            .collect(Collectors.toSet());
    X509CertSelector target = new X509CertSelector();
    target.setCertificate(chain.getFirst());
    try {
      PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, target);
      parameters.setRevocationEnabled(false); // It would require a current list from every CA.
      parameters.addCertStore(
          CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
      PKIXCertPathBuilderResult result =
          (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(parameters);
      List<X509Certificate> path = new ArrayList<>();
      result.getCertPath().getCertificates().forEach(it -> path.add((X509Certificate) it));
      path.add(result.getTrustAnchor().getTrustedCert());
      return path;
    } catch (GeneralSecurityException e) {
      throw new CertificateException(
          describe(chain.getFirst()) + " is not signed by a trusted CA that is still valid", e);
    }
  }

  private void requireUsable(X509Certificate certificate) throws CertificateException {
    if (isRevoked(certificate)) {
      throw new CertificateException(describe(certificate) + " is revoked");
    }
    requireCurrent(certificate);
  }

  private boolean isRevoked(X509Certificate certificate) {
    return revocationLists.stream().anyMatch(list -> list.isRevoked(certificate))
        || kept.stream().anyMatch(it -> it.matches(certificate));
  }

  static void requireCurrent(X509Certificate certificate) throws CertificateException {
    Instant now = Instant.now();
    Instant start = certificate.getNotBefore().toInstant();
    if (now.isBefore(start)) {
      throw new CertificateException(
          describe(certificate) + " is not valid before " + start + " (check the clocks)");
    }
    if (!now.isBefore(expiryOf(certificate))) {
      throw new CertificateException(
          describe(certificate) + " expired at " + expiryOf(certificate));
    }
  }

  static Instant earliestExpiry(List<X509Certificate> certificates) {
    return certificates.stream()
        .map(TrustedIssuers::expiryOf)
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  static Instant expiryOf(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  static String describe(X509Certificate certificate) {
    return "certificate '" + Principal.of(certificate).name() + "'";
  }
}
