package dev.incumbent.coordinators.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ServerSocketFactory;

/** An HTTP proxy to a loopback port, which records requests and can disturb the next one. */
public final class RequestProxy implements AutoCloseable {
  private static final Pattern LENGTH = Pattern.compile("(?i)\r\ncontent-length: *(\\d+)");

  private static final String CLOSE = "\r\nConnection: close";

  /** Handles one PUT. */
  @FunctionalInterface
  public interface PutFault {
    /** Returns the response for the client; an empty one closes the connection. */
    byte[] respond(Upstream server) throws Exception;
  }

  /** Sends the request to the server, and returns its response. */
  @FunctionalInterface
  public interface Upstream {
    byte[] send() throws IOException;
  }

  /** Handles every request, to imitate another service. */
  @FunctionalInterface
  public interface Quirk {
    byte[] respond(String head, Upstream server) throws IOException;
  }

  public static final PutFault LOSE_REPLY =
      server -> {
        server.send();
        return new byte[0];
      };

  public static final PutFault REPEAT =
      server -> {
        server.send();
        return server.send();
      };

  public static final PutFault FAIL =
      _ ->
          "HTTP/1.1 500 Internal Server Error\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
              .getBytes(ISO_8859_1);

  private final ServerSocket listener;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final AtomicReference<Runnable> nextStall = new AtomicReference<>();
  private volatile boolean closesSilently;
  private final int target;
  private final Quirk quirk;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final AtomicReference<PutFault> nextPut = new AtomicReference<>(Upstream::send);
  private final AtomicReference<PutFault> nextRead = new AtomicReference<>(Upstream::send);

  public RequestProxy(int target) throws IOException {
    this(target, (_, server) -> server.send());
  }

  public RequestProxy(int target, Quirk quirk) throws IOException {
    this(target, quirk, ServerSocketFactory.getDefault());
  }

  /** With a factory that can add TLS. */
  public RequestProxy(int target, Quirk quirk, ServerSocketFactory sockets) throws IOException {
    this.listener = sockets.createServerSocket(0, 100, InetAddress.getLoopbackAddress());
    this.quirk = quirk;
    this.target = target;
    start(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** Returns the method and path of each request so far. */
  public List<String> requests() {
    return List.copyOf(requests);
  }

  public void onNextPut(PutFault fault) {
    nextPut.set(fault);
  }

  /** Reads only the head of the next PUT, and then runs the action. */
  public void stallNextPut(Runnable action) {
    nextStall.set(action);
  }

  /**
   * Stops repeating a request's {@code Connection: close} in the response. The connection is then
   * closed as late as possible, so that the client cannot notice before it reuses it.
   */
  public void closeSilently() {
    closesSilently = true;
  }

  public void failNextRead() {
    nextRead.set(FAIL);
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        start(() -> serve(client));
      }
    } catch (IOException _) {
      // Closed.
    }
  }

  private void serve(Socket client) {
    try (client) {
      InputStream in = new BufferedInputStream(client.getInputStream());
      String head = readHead(in);
      Runnable stall = head.startsWith("PUT") ? nextStall.getAndSet(null) : null;
      if (stall != null) {
        stall.run();
        closed.join();
        return;
      }
      Matcher length = LENGTH.matcher(head);
      byte[] body = in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
      requests.add(head.substring(0, head.indexOf(" HTTP/")));
      Upstream server = () -> quirk.respond(head, () -> exchange(head, body));
      // Faults are for records and fenced objects.
      PutFault fault =
          head.contains(S3Conditions.SCRATCH)
              ? Upstream::send
              : (head.startsWith("PUT") ? nextPut : nextRead).getAndSet(Upstream::send);
      byte[] response = fault.respond(server);
      if (closesSilently && head.contains(CLOSE)) {
        String silent = new String(response, ISO_8859_1).replace(CLOSE, "");
        client.getOutputStream().write(silent.getBytes(ISO_8859_1));
        var _ = in.read();
      } else {
        client.getOutputStream().write(response);
      }
    } catch (Exception _) {
      // The client sees a closed connection.
    }
  }

  private static String readHead(InputStream in) throws IOException {
    return readThrough(in, "\r\n\r\n");
  }

  private static String readThrough(InputStream in, String end) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf(end, Math.max(0, text.length() - end.length())) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      text.append((char) next);
    }
    return text.toString();
  }

  private byte[] exchange(String head, byte[] body) throws IOException {
    try (Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
      // In one write: a server that rejects the head resets the connection if more follows.
      server
          .getOutputStream()
          .write((closing(head) + new String(body, ISO_8859_1)).getBytes(ISO_8859_1));
      return readResponse(
          new BufferedInputStream(server.getInputStream()), head.startsWith("HEAD"));
    }
  }

  /** Follows the response's own framing, because a server may keep the connection open. */
  private static byte[] readResponse(InputStream in, boolean headOnly) throws IOException {
    String head = readHead(in);
    if (head.startsWith("HTTP/1.1 100")) {
      return readResponse(in, headOnly);
    }
    Matcher length = LENGTH.matcher(head);
    String body;
    if (headOnly || head.matches("(?s)\\S+ [23]04 .*")) {
      body = "";
    } else if (length.find()) {
      body = new String(in.readNBytes(Integer.parseInt(length.group(1))), ISO_8859_1);
    } else if (head.matches("(?is).*\r\ntransfer-encoding: *chunked.*")) {
      body = readChunks(in);
    } else {
      body = new String(in.readAllBytes(), ISO_8859_1);
    }
    return (closing(head) + body).getBytes(ISO_8859_1);
  }

  private static String readChunks(InputStream in) throws IOException {
    StringBuilder body = new StringBuilder();
    int size;
    do {
      String line = readThrough(in, "\r\n");
      size = Integer.parseInt(line.strip(), 16);
      body.append(line).append(new String(in.readNBytes(size + 2), ISO_8859_1));
    } while (size > 0);
    return body.toString();
  }

  private static String closing(String head) {
    return head.replaceAll("(?i)\r\nconnection:.*", "").strip() + "\r\nConnection: close\r\n\r\n";
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task, "request-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    closed.complete(null);
    listener.close();
  }
}
