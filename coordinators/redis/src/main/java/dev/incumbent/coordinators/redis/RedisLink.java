package dev.incumbent.coordinators.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.coordinators.redis.RedisAddress.Login;
import dev.incumbent.error.StoreDeniedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * One connection to a server or a Sentinel. It never reconnects, so it never sends a command twice.
 * A deadline is a value of {@link System#nanoTime}.
 *
 * <p>Methods throw {@link JedisDataException} for an error reply, and {@link
 * JedisConnectionException} for a network failure or a timeout.
 *
 * <p>Threading: one thread at a time, but any thread may close it.
 */
final class RedisLink implements AutoCloseable {
  private final InetSocketAddress server;
  private final Socket socket = new Socket();
  private Connection connection = new Connection(() -> socket);

  RedisLink(InetSocketAddress server) {
    this.server = server;
  }

  static long deadlineAfter(Duration timeout) {
    return System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
  }

  InetSocketAddress server() {
    return server;
  }

  /**
   * Connects and logs in.
   *
   * @throws StoreDeniedException if the login is rejected
   */
  void open(RedisAddress address, Login login, long deadlineNanos) {
    try {
      socket.setTcpNoDelay(true);
      socket.connect(
          new InetSocketAddress(server.getHostString(), server.getPort()),
          millisUntil(deadlineNanos));
      if (address.tls().isPresent()) {
        Socket encrypted = encrypt(address.tls().get(), deadlineNanos);
        connection = new Connection(() -> encrypted);
      }
    } catch (IOException e) {
      throw new JedisConnectionException(e);
    }
    connection.connect();
    List<String> arguments = login.arguments();
    if (arguments.isEmpty()) {
      return;
    }
    try {
      var _ = send(deadlineNanos, "AUTH", arguments);
    } catch (JedisDataException e) {
      throw RedisErrors.ofLogin(address, login, e);
    }
  }

  private Socket encrypt(SSLContext context, long deadlineNanos) throws IOException {
    SSLSocket encrypted =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(socket, server.getHostString(), server.getPort(), true);
    SSLParameters parameters = encrypted.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    encrypted.setSSLParameters(parameters);
    encrypted.setSoTimeout(millisUntil(deadlineNanos));
    encrypted.startHandshake();
    return encrypted;
  }

  /** Sends a command. An argument is a {@code byte[]}, or is sent as its text. */
  Object send(long deadlineNanos, String command, List<?> arguments) {
    CommandArguments request = new CommandArguments(() -> command.getBytes(UTF_8));
    for (Object argument : arguments) {
      request.add(argument instanceof byte[] bytes ? bytes : argument.toString().getBytes(UTF_8));
    }
    connection.setSoTimeout(millisUntil(deadlineNanos));
    return connection.executeCommand(request);
  }

  /** Waits for the next message of a subscription. */
  Object receive(long deadlineNanos) {
    connection.setSoTimeout(millisUntil(deadlineNanos));
    return connection.getOne();
  }

  /** At least 1, because a socket timeout of 0 means no limit. */
  private static int millisUntil(long deadlineNanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    return (int) Math.max(1, Math.min(millis, Integer.MAX_VALUE));
  }

  /** Closes the TCP socket directly, because closing a TLS socket can block. */
  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException _) {
      // The connection is unusable either way.
    }
  }
}
