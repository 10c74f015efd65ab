package dev.incumbent.certs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.client.store.PemBundle;
import java.security.cert.X509CRL;
import org.junit.jupiter.api.Test;

class CertificateAuthorityTest {
  private final CertificateAuthority ca = CertificateAuthority.create();
  private final KeyedCertificate node = ca.issue("node", "incumbent:node");

  @Test
  void credentialHoldsKeyCertificateAndCa() throws Exception {
    KeyedCertificate orders = ca.issue("orders", "incumbent:lead:orders/");

    PemBundle file = PemBundle.parse(ca.credential(orders));

    assertThat(file.keys()).containsExactly(orders.key());
    assertThat(file.certificates()).containsExactly(orders.certificate(), ca.roots().getFirst());
    assertThat(file.revocationLists()).isEmpty();
    orders.certificate().verify(ca.roots().getFirst().getPublicKey());
  }

  @Test
  void revokesEveryCertificateOfAName() throws Exception {
    KeyedCertificate first = ca.issue("orders", "incumbent:observe");
    KeyedCertificate second = ca.issue("orders", "incumbent:admin");
    KeyedCertificate other = ca.issue("orders2", "incumbent:admin");

    ca.revoke("orders");
    KeyedCertificate later = ca.issue("orders", "incumbent:observe");

    X509CRL list = PemBundle.parse(ca.credential(node)).revocationLists().getFirst();
    list.verify(ca.roots().getFirst().getPublicKey());
    assertThat(list.isRevoked(first.certificate())).isTrue();
    assertThat(list.isRevoked(second.certificate())).isTrue();
    assertThat(list.isRevoked(other.certificate())).isFalse();
    assertThat(list.isRevoked(later.certificate())).isFalse();
  }
}
