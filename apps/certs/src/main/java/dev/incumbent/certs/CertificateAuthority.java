package dev.incumbent.certs;

import dev.incumbent.client.store.PemBundle;
import java.math.BigInteger;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.cert.jcajce.JcaX500NameUtil;

/**
 * A cluster's certificate authority (CA). It remembers every certificate that it has issued, so
 * that it can revoke them by name. During a rotation it has two roots, and the newer one signs.
 *
 * <pre>{@code
 * CertificateAuthority ca = CertificateAuthority.create();
 * KeyedCertificate node = ca.issue("node", "incumbent:node");
 * Files.writeString(file, ca.credential(node));
 * ca.revoke("orders");
 * Files.writeString(file, ca.credential(node)); // now with the new revocation list
 * }</pre>
 *
 * <p>Not thread-safe.
 */
public final class CertificateAuthority {
  private static final String NODE = "incumbent:node";
  private static final String SERVER_AUTHENTICATION = "1.3.6.1.5.5.7.3.1";

  private final List<KeyedCertificate> roots = new ArrayList<>();
  private final List<X509Certificate> issued = new ArrayList<>();
  private final Set<BigInteger> revoked = new TreeSet<>();

  private CertificateAuthority() {}

  /** Creates a CA that is valid for ten years. */
  public static CertificateAuthority create() {
    CertificateAuthority authority = new CertificateAuthority();
    authority.addRoot();
    return authority;
  }

  /**
   * Reads what {@link #encode} returned.
   *
   * @throws IllegalArgumentException if it is anything else; its message follows the file's name
   */
  public static CertificateAuthority parse(String pem) {
    PemBundle file = PemBundle.parse(pem);
    List<X509Certificate> certificates = file.certificates();
    int count = file.keys().size();
    if (count == 0
        || certificates.size() < count
        || file.revocationLists().size() != count
        || certificates.stream().limit(count).anyMatch(it -> it.getBasicConstraints() < 0)) {
      throw new IllegalArgumentException(
          "does not hold a CA's key, certificate and revocation list");
    }
    CertificateAuthority authority = new CertificateAuthority();
    for (int i = 0; i < count; i++) {
      authority.roots.add(new KeyedCertificate(file.keys().get(i), certificates.get(i)));
    }
    for (X509Certificate certificate : certificates.subList(count, certificates.size())) {
      authority.issued.add(certificate);
      if (file.revocationLists().stream().anyMatch(list -> list.isRevoked(certificate))) {
        authority.revoked.add(certificate.getSerialNumber());
      }
    }
    return authority;
  }

  /** Returns the whole state as PEM text, including the roots' private keys. */
  public String encode() {
    return new PemBundle(
            roots.stream().map(KeyedCertificate::key).toList(),
            Stream.concat(roots().stream(), issued.stream()).toList(),
            revocationLists())
        .encode();
  }

  /**
   * Issues a certificate for ten years, with permissions such as {@code incumbent:lead:orders/}.
   */
  public KeyedCertificate issue(String name, String... permissionUris) {
    return issue(name, List.of(permissionUris), Validity.of(Validity.DEFAULT));
  }

  /** Issues a certificate with a new key. It expires with the CA at the latest. */
  public KeyedCertificate issue(String name, List<String> permissionUris, Validity validity) {
    KeyedCertificate root = roots.getLast();
    Instant rootEnd = root.certificate().getNotAfter().toInstant();
    Validity bounded =
        validity.notAfter().isAfter(rootEnd)
            ? new Validity(validity.notBefore(), rootEnd)
            : validity;
    KeyedCertificate leaf =
        CertificateSigner.leaf(root, name, permissionUris, permissionUris.contains(NODE), bounded);
    issued.add(leaf.certificate());
    return leaf;
  }

  /**
   * Returns a credential as PEM text: the key, the certificate, the CAs that are trusted now and,
   * for a node, their current revocation lists.
   */
  public String credential(KeyedCertificate leaf) {
    List<X509Certificate> certificates =
        Stream.concat(Stream.of(leaf.certificate()), roots().stream()).toList();
    List<X509CRL> lists = isServer(leaf.certificate()) ? revocationLists() : List.of();
    return new PemBundle(List.of(leaf.key()), certificates, lists).encode();
  }

  /** Revokes every certificate issued under that name so far, and returns them. */
  public List<X509Certificate> revoke(String name) {
    return revoke(certificate -> nameOf(certificate).equals(name));
  }

  /** Revokes the issued certificates that match, and returns them. */
  public List<X509Certificate> revoke(Predicate<X509Certificate> filter) {
    List<X509Certificate> matching = issued.stream().filter(filter).toList();
    matching.forEach(certificate -> revoked.add(certificate.getSerialNumber()));
    return matching;
  }

  /** Adds a root, which signs from now on. Credentials trust the older one as well. */
  public void addRoot() {
    roots.add(CertificateSigner.root(Validity.of(Validity.DEFAULT)));
  }

  /** Drops all roots but the newest, together with the certificates that they signed. */
  public void dropOldRoots() {
    roots.subList(0, roots.size() - 1).clear();
    issued.removeIf(certificate -> !signed(roots.getFirst(), certificate));
  }

  /** Returns the trusted roots, oldest first. */
  public List<X509Certificate> roots() {
    return roots.stream().map(KeyedCertificate::certificate).toList();
  }

  /** Returns the certificates that the trusted roots have signed, oldest first. */
  public List<X509Certificate> issued() {
    return List.copyOf(issued);
  }

  public boolean isRevoked(X509Certificate certificate) {
    return revoked.contains(certificate.getSerialNumber());
  }

  /** Whether the newest root signed it, so that it outlasts a rotation. */
  public boolean isSignedByNewestRoot(X509Certificate certificate) {
    return signed(roots.getLast(), certificate);
  }

  private List<X509CRL> revocationLists() {
    return roots.stream().map(this::revocationList).toList();
  }

  private X509CRL revocationList(KeyedCertificate root) {
    return CertificateSigner.revocationList(
        root,
        issued.stream()
            .filter(certificate -> signed(root, certificate))
            .map(X509Certificate::getSerialNumber)
            .filter(revoked::contains)
            .toList());
  }

  private static boolean signed(KeyedCertificate root, X509Certificate certificate) {
    return certificate
        .getIssuerX500Principal()
        .equals(root.certificate().getSubjectX500Principal());
  }

  private static boolean isServer(X509Certificate certificate) {
    try {
      return certificate.getExtendedKeyUsage().contains(SERVER_AUTHENTICATION);
    } catch (CertificateParsingException e) {
      throw new IllegalArgumentException("the certificate is damaged", e);
    }
  }

  private static String nameOf(X509Certificate certificate) {
    return ((ASN1String)
            JcaX500NameUtil.getSubject(certificate).getRDNs(BCStyle.CN)[0].getFirst().getValue())
        .getString();
  }
}
