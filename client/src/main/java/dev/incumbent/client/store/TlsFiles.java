package dev.incumbent.client.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.incumbent.spi.Reloading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Builds a client's TLS context from PEM files, which are read again for each new connection. */
public final class TlsFiles {
  private static final int MAX_FILE_BYTES = 1 << 20;

  private TlsFiles() {}

  /**
   * Like {@link #context(Map, String, String, String)}, for {@code ca}, {@code cert} and {@code
   * key}.
   */
  public static SSLContext context(Map<String, String> settings) {
    return context(settings, "ca", "cert", "key");
  }

  /**
   * Returns a context for the files that a URI's settings name, or the JVM's if they name none.
   *
   * @param ca the setting for the CAs to trust instead of the JVM's
   * @param cert the setting for the client's certificate chain
   * @param key the setting for its unencrypted key, which may be in the same file
   * @throws IllegalArgumentException if a file is unusable; the message names its setting
   */
  public static SSLContext context(
      Map<String, String> settings, String ca, String cert, String key) {
    if (settings.containsKey(cert) != settings.containsKey(key)) {
      throw new IllegalArgumentException(
          "a client certificate requires both " + cert + " and " + key);
    }
    List<String> files =
        Stream.of(ca, cert, key).filter(settings::containsKey).map(settings::get).toList();
    return ReloadingSslContext.of(new Reloading<>(files, () -> load(settings, ca, cert, key)));
  }

  private static SSLContext load(Map<String, String> settings, String ca, String cert, String key) {
    try {
      if (!settings.containsKey(ca) && !settings.containsKey(cert)) {
        return SSLContext.getDefault();
      }
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          settings.containsKey(cert) ? identity(settings, cert, key) : null,
          settings.containsKey(ca) ? trust(certificates(settings, ca)) : null,
          null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("TLS cannot be set up: " + e.getMessage(), e);
    }
  }

  private static TrustManager[] trust(Certificate[] authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (Certificate authority : authorities) {
      store.setCertificateEntry("ca-" + store.size(), authority);
    }
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  private static KeyManager[] identity(Map<String, String> settings, String cert, String key)
      throws GeneralSecurityException, IOException {
    Certificate[] chain = certificates(settings, cert);
    char[] password = "in-memory".toCharArray();
    KeyStore store = emptyStore();
    store.setKeyEntry("client", privateKey(settings, key, chain[0]), password, chain);
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, password);
    return factory.getKeyManagers();
  }

  private static PrivateKey privateKey(Map<String, String> settings, String name, Certificate owner)
      throws GeneralSecurityException {
    List<PrivateKey> keys = parse(settings, name, PemBundle::parse).keys();
    if (keys.isEmpty()) {
      throw new IllegalArgumentException(
          "the %s file has no unencrypted PEM key (PKCS #8, PKCS #1 or SEC 1). Convert it with 'openssl pkcs8 -topk8 -nocrypt'"
              .formatted(name));
    }
    PrivateKey key = keys.getFirst();
    // Also keeps the previous pair in use while a rotation has replaced only one of two files.
    if (!PrivateKeys.matches(key, owner)) {
      throw new IllegalArgumentException(
          "the key in the %s file belongs to another certificate. Use a matching pair"
              .formatted(name));
    }
    return key;
  }

  private static Certificate[] certificates(Map<String, String> settings, String name) {
    List<? extends Certificate> found = parse(settings, name, PemBundle::certificatesIn);
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          "the %s file '%s' contains no PEM certificate. Convert a binary one with 'openssl x509 -inform der'"
              .formatted(name, settings.get(name)));
    }
    return found.toArray(new Certificate[0]);
  }

  private static <T> T parse(
      Map<String, String> settings, String name, Function<String, T> parser) {
    String text = read(settings, name);
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the %s file '%s' %s".formatted(name, settings.get(name), e.getMessage()), e);
    }
  }

  private static String read(Map<String, String> settings, String name) {
    try (var in = Files.newInputStream(Path.of(settings.getOrDefault(name, "")))) {
      return new String(in.readNBytes(MAX_FILE_BYTES), ISO_8859_1);
    } catch (IOException | InvalidPathException _) {
      // Without the name or the cause: the setting may hold a key instead of its path.
      throw new IllegalArgumentException(
          "the %s file cannot be read. Check its path and permissions".formatted(name));
    }
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    return store;
  }
}
