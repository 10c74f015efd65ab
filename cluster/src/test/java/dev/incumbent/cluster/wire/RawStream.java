package dev.incumbent.cluster.wire;

import dev.incumbent.client.store.PemBundle;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Optional;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A stream over the JDK's own sockets, without the checks that the real client makes first. */
public final class RawStream implements AutoCloseable {
  private final Socket socket;
  private String ending = "";

  public RawStream(SocketFactory sockets, int port, WireService service) throws IOException {
    socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    write(WireFrame.hello(service));
  }

  /** Presents the key of {@code credential}, if it has one, and trusts {@code ca}. */
  public static SocketFactory tls(PemBundle credential, Certificate ca)
      throws GeneralSecurityException, IOException {
    char[] password = "test".toCharArray();
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setCertificateEntry("ca", ca);
    if (!credential.keys().isEmpty()) {
      Certificate[] chain = credential.certificates().toArray(Certificate[]::new);
      store.setKeyEntry("key", credential.keys().getFirst(), password, chain);
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, password);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }

  public void send(byte[] message) {
    write(WireFrame.bytes(WireFrame.Kind.MESSAGE, message));
  }

  /** An open stream answers this with an empty reply. */
  public void ping() {
    write(WireFrame.bytes(WireFrame.Kind.PING, new byte[0]));
  }

  private void write(ByteBuffer frame) {
    try {
      socket.getOutputStream().write(frame.array());
    } catch (IOException _) {
      // The next read reports the end.
    }
  }

  /** Returns the next reply, or empty if the stream has ended. */
  public Optional<byte[]> next() {
    try {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      int length = in.readInt();
      WireFrame.Kind kind = WireFrame.kind(in.readByte());
      byte[] body = in.readNBytes(length);
      if (kind != WireFrame.Kind.END) {
        return Optional.of(body);
      }
      ending = new String(body, StandardCharsets.UTF_8);
    } catch (SocketTimeoutException e) {
      throw new AssertionError("the node neither answered nor ended the stream", e);
    } catch (IOException e) {
      ending = e.toString();
    }
    return Optional.empty();
  }

  /** Why the stream ended. */
  public String ending() {
    return ending;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
