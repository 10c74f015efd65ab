package dev.incumbent.testing;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.SocketFactory;

/** Counts round trips: PostgreSQL's driver writes its buffer once for each small request. */
public final class CountingSockets extends SocketFactory {
  public static final AtomicInteger REQUESTS = new AtomicInteger();

  /** Leaves out background threads, which may borrow a connection as soon as it is returned. */
  public static final ThreadLocal<AtomicInteger> OWN_REQUESTS =
      ThreadLocal.withInitial(AtomicInteger::new);

  @Override
  public Socket createSocket() {
    return new Socket() {
      @Override
      public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            REQUESTS.incrementAndGet();
            OWN_REQUESTS.get().incrementAndGet();
            out.write(bytes, offset, length);
          }
        };
      }
    };
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
    throw new UnsupportedOperationException();
  }
}
