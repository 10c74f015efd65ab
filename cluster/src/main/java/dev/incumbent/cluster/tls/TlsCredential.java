package dev.incumbent.cluster.tls;

import dev.incumbent.client.store.PemBundle;
import dev.incumbent.client.store.PrivateKeys;
import dev.incumbent.core.access.Principal;
import dev.incumbent.core.access.SessionOwner;
import java.io.IOException;
import java.net.Socket;
import java.security.AlgorithmConstraints;
import java.security.AlgorithmParameters;
import java.security.CryptoPrimitive;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * One version of a credential, parsed and validated. Immutable.
 *
 * <p>Every CA in the files is trusted, with one exception: if other files contain CAs, those in the
 * certificate's own file only complete its chain.
 */
final class TlsCredential {
  /** ChaCha20 is first because AES-GCM is three times slower without the optimizing compiler. */
  private static final List<String> CIPHER_SUITES =
      List.of("TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384");

  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

  private final CredentialFiles files;
  private final List<X509Certificate> chain;
  private final TrustedIssuers issuers;
  private final Instant expiry;
  private final PublicKey issuerKey;
  private final SSLContext context;

  /**
   * @param texts the contents of the files
   * @param previous the version that this replaces, whose revocations it keeps
   * @throws IllegalArgumentException if they are not a usable credential
   */
  TlsCredential(CredentialFiles files, List<String> texts, Optional<TlsCredential> previous) {
    this.files = files;
    List<PemBundle> parsed = new ArrayList<>();
    for (int i = 0; i < texts.size(); i++) {
      try {
        parsed.add(PemBundle.parse(texts.get(i)));
      } catch (IllegalArgumentException e) {
        throw CredentialFiles.unreadable(files.paths().get(i), String.valueOf(e.getMessage()));
      }
    }
    List<X509Certificate> all = certificates(parsed.stream());
    PrivateKey key = one(parsed.stream().flatMap(it -> it.keys().stream()), "private key");
    X509Certificate leaf =
        one(all.stream().filter(it -> !isAuthority(it)), "certificate that is not a CA's");
    if (Principal.commonName(leaf.getSubjectX500Principal()).isEmpty()) {
      throw files.invalid(
          "has a certificate without exactly one valid common name (CN), so it has no permission."
              + " Issue one with a common name; in cert-manager, set commonName");
    }
    List<X509Certificate> path = pathOf(leaf, all);
    chain = path.stream().filter(it -> !isSelfIssued(it)).toList();
    issuerKey = path.getLast().getPublicKey();
    expiry = TrustedIssuers.earliestExpiry(path);
    issuers =
        new TrustedIssuers(
            authorities(parsed, leaf),
            parsed.stream().flatMap(it -> it.revocationLists().stream()).toList(),
            previous.map(TlsCredential::issuers));
    try {
      requireCurrent();
      requirePair(key, leaf);
      context = SSLContext.getInstance("TLSv1.3");
      context.init(new KeyManager[] {new OneKey(key, chain)}, issuers.trustManagers(), null);
      context.getServerSessionContext().setSessionCacheSize(1);
    } catch (CertificateException e) {
      throw files.invalid("cannot be used: " + e.getMessage() + ". Issue a new one");
    } catch (GeneralSecurityException | IOException e) {
      throw files.invalid("cannot be used: " + e.getMessage());
    }
  }

  private static List<X509Certificate> certificates(Stream<PemBundle> parsed) {
    return parsed.flatMap(it -> it.certificates().stream()).distinct().toList();
  }

  private <T> T one(Stream<T> candidates, String what) {
    List<T> found = candidates.distinct().toList();
    if (found.size() != 1) {
      throw files.invalid(
          "has %s %s: expected a key, its certificate and the CAs, as 'incumbent certs issue' writes"
                  .formatted(found.isEmpty() ? "no" : "more than one", what)
              + " them. The CA's own file is not a credential");
    }
    return found.getFirst();
  }

  private List<X509Certificate> authorities(List<PemBundle> parsed, X509Certificate leaf) {
    List<X509Certificate> elsewhere =
        certificates(parsed.stream().filter(it -> !it.certificates().contains(leaf)));
    List<X509Certificate> trusted =
        (elsewhere.isEmpty() ? certificates(parsed.stream()) : elsewhere)
            .stream().filter(TlsCredential::isAuthority).toList();
    if (trusted.isEmpty()) {
      throw files.invalid(
          "has no CA certificate. Append it, or name its file too: KEY,CERTIFICATE,CA");
    }
    return trusted;
  }

  /** The certificate and its issuers, as far as the files have them. */
  private static List<X509Certificate> pathOf(X509Certificate leaf, List<X509Certificate> all) {
    List<X509Certificate> path = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(leaf);
    while (next.isPresent()) {
      X509Certificate last = next.get();
      path.add(last);
      next =
          all.stream()
              .filter(it -> !isSelfIssued(last) && !path.contains(it) && signed(it, last))
              .max(Comparator.comparing(TrustedIssuers::expiryOf));
    }
    return path;
  }

  private static boolean signed(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  private static boolean isAuthority(X509Certificate certificate) {
    return certificate.getBasicConstraints() >= 0 || isSelfIssued(certificate);
  }

  private static boolean isSelfIssued(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
  }

  private void requirePair(PrivateKey key, X509Certificate leaf) throws GeneralSecurityException {
    if (!PrivateKeys.matches(key, leaf)) {
      throw files.invalid(
          "has a private key that does not belong to its certificate. Use the files of one issue");
    }
  }

  /** Throws unless its own certificates are valid now. */
  void requireCurrent() throws CertificateException {
    for (X509Certificate certificate : chain) {
      TrustedIssuers.requireCurrent(certificate);
    }
  }

  /** Throws unless another node with this credential would accept it. Also warms up TLS. */
  void requireNode() {
    if (!Principal.of(chain.getFirst()).isNode()) {
      throw files.invalid(
          "lacks the node permission (the URI name incumbent:node). Use node.pem from"
              + " 'incumbent certs init'");
    }
    try {
      var _ = issuers.check(chain);
      TlsWarmUp.handshake(engine(true), engine(false));
    } catch (CertificateException e) {
      throw files.invalid("cannot be used: " + e.getMessage() + ". Issue a new one");
    } catch (IOException e) {
      throw files.invalid(
          "fails a TLS handshake with itself (%s). A node's certificate must allow both server and"
                  .formatted(e.getMessage())
              + " client authentication");
    }
  }

  SSLEngine engine(boolean client) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(client);
    List<String> supported = Arrays.asList(engine.getSupportedCipherSuites());
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3"});
    parameters.setCipherSuites(
        CIPHER_SUITES.stream().filter(supported::contains).toArray(String[]::new));
    parameters.setUseCipherSuitesOrder(true);
    parameters.setNeedClientAuth(true);
    parameters.setAlgorithmConstraints(new NoFiniteFieldGroups());
    engine.setSSLParameters(parameters);
    return engine;
  }

  SSLContext context() {
    return context;
  }

  SessionOwner owner() {
    return new SessionOwner(Principal.of(chain.getFirst()).name());
  }

  /**
   * Whether this is a routine renewal of {@code old}, which every peer that accepted the old one
   * accepts: the same name, permissions and CA, a later expiry, and valid despite a small clock
   * skew.
   */
  boolean renews(TlsCredential old) {
    X509Certificate leaf = chain.getFirst();
    X509Certificate before = old.chain.getFirst();
    return leaf.getNotAfter().toInstant().isAfter(before.getNotAfter().toInstant())
        && leaf.getNotBefore().toInstant().plus(CLOCK_SKEW).isBefore(Instant.now())
        && issuerKey.equals(old.issuerKey)
        && Principal.of(leaf).equals(Principal.of(before));
  }

  CredentialFiles files() {
    return files;
  }

  TrustedIssuers issuers() {
    return issuers;
  }

  /** When the certificate or one of its issuers expires. */
  Instant expiry() {
    return expiry;
  }

  /** A stranger picks the key exchange, and these cost the node up to a hundred times more. */
  private static final class NoFiniteFieldGroups implements AlgorithmConstraints {
    @Override
    public boolean permits(
        Set<CryptoPrimitive> primitives,
        String algorithm,
        @Nullable AlgorithmParameters parameters) {
      return !algorithm.startsWith("ffdhe") && !algorithm.equals("DiffieHellman");
    }

    @Override
    public boolean permits(Set<CryptoPrimitive> primitives, Key key) {
      return true;
    }

    @Override
    public boolean permits(
        Set<CryptoPrimitive> primitives,
        String algorithm,
        Key key,
        @Nullable AlgorithmParameters parameters) {
      return true;
    }
  }

  /**
   * Always presents the one certificate. The JDK's key manager would present none to a node that
   * trusts another CA, and the node would log that the certificate is missing.
   */
  private static final class OneKey extends X509ExtendedKeyManager {
    private static final String ALIAS = "credential";

    private final PrivateKey key;
    private final List<X509Certificate> chain;

    OneKey(PrivateKey key, List<X509Certificate> chain) {
      this.key = key;
      this.chain = chain;
    }

    private @Nullable String aliasFor(String... keyTypes) {
      return Arrays.asList(keyTypes).contains(key.getAlgorithm()) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
        String[] keyTypes, java.security.Principal[] issuers, SSLEngine engine) {
      return aliasFor(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
        String keyType, java.security.Principal[] issuers, SSLEngine engine) {
      return aliasFor(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(
        String[] keyTypes, java.security.Principal[] issuers, Socket socket) {
      return aliasFor(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(
        String keyType, java.security.Principal[] issuers, Socket socket) {
      return aliasFor(keyType);
    }

    @Override
    public String[] getClientAliases(String keyType, java.security.Principal[] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, java.security.Principal[] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return key;
    }
  }
}
