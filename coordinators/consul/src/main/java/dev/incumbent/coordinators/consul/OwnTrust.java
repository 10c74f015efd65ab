package dev.incumbent.coordinators.consul;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Trusts only the CAs in one file. */
final class OwnTrust {
  private OwnTrust() {}

  /**
   * @param file certificates in PEM
   * @param place the coordinator, for the message
   * @throws IllegalArgumentException if there are none
   */
  static SSLContext in(String file, String place) {
    try (InputStream pem = Files.newInputStream(Path.of(file))) {
      Collection<? extends Certificate> authorities =
          CertificateFactory.getInstance("X.509").generateCertificates(pem);
      if (authorities.isEmpty()) {
        throw refused(file, place);
      }
      return trusting(authorities);
    } catch (IOException | InvalidPathException e) {
      throw ConsulAddress.refused(place, "CA file '" + file + "' cannot be read");
    } catch (GeneralSecurityException e) {
      throw refused(file, place);
    }
  }

  private static IllegalArgumentException refused(String file, String place) {
    return ConsulAddress.refused(place, "CA file '" + file + "' contains no PEM certificate");
  }

  private static SSLContext trusting(Collection<? extends Certificate> authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (Certificate one : authorities) {
      store.setCertificateEntry("authority-" + store.size(), one);
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
