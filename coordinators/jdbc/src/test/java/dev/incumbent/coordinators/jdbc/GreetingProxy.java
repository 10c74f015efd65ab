package dev.incumbent.coordinators.jdbc;

import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Does what matters of ProxySQL: it greets with a connection id of its own, gives that id for the
 * plain query, and keeps the server's session when the client is gone.
 */
final class GreetingProxy implements AutoCloseable {
  private static final int HEADER_BYTES = 4;

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  private interface Transfer {
    void run() throws IOException;
  }

  GreetingProxy(int target) throws IOException {
    start(() -> {
      while (true) {
        connect(listener.accept(), new Socket(InetAddress.getLoopbackAddress(), target));
      }
    });
  }

  int port() {
    return listener.getLocalPort();
  }

  private void connect(Socket client, Socket server) throws IOException {
    sockets.addAll(List.of(client, server));
    client.setTcpNoDelay(true);
    server.setTcpNoDelay(true);
    InputStream replies = server.getInputStream();
    byte[] header = replies.readNBytes(HEADER_BYTES);
    byte[] greeting = replies.readNBytes(Byte.toUnsignedInt(header[0]));
    // The id follows the server's version, which ends with a zero.
    int versionEnd = 0;
    while (greeting[versionEnd] != 0) {
      versionEnd++;
    }
    greeting[versionEnd + Integer.BYTES] ^= 1;
    client.getOutputStream().write(header);
    client.getOutputStream().write(greeting);
    start(() -> replies.transferTo(client.getOutputStream()));
    int id = ByteBuffer.wrap(greeting).order(ByteOrder.LITTLE_ENDIAN).getInt(versionEnd + 1);
    start(() -> forward(client.getInputStream(), server.getOutputStream(), id));
  }

  /** Replaces the query for the id by a constant of the same length. */
  private static void forward(InputStream from, OutputStream to, int id) throws IOException {
    byte[] header = new byte[HEADER_BYTES];
    while (from.readNBytes(header, 0, HEADER_BYTES) == HEADER_BYTES) {
      int length = ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).getInt() & 0xFFFFFF;
      String body = new String(from.readNBytes(length), StandardCharsets.ISO_8859_1);
      String sent = body.replaceFirst("SELECT CONNECTION_ID\\(\\)$", "SELECT %15s".formatted(id));
      to.write(header);
      to.write(sent.getBytes(StandardCharsets.ISO_8859_1));
    }
  }

  private static void start(Transfer transfer) {
    Runnable untilClosed =
        () -> {
          try {
            transfer.run();
          } catch (IOException _) {
            // One side has closed.
          }
        };
    Daemon.thread("greeting-proxy", untilClosed).start();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
