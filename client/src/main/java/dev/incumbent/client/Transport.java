package dev.incumbent.client;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.session.ClientEvent;
import java.util.function.Consumer;

/**
 * Connects a client to its coordinator. The protocol requests connections and identifies them by
 * number.
 *
 * <p>An incoming message is reported as {@code ClientEvent.Received}, and a broken or failed
 * connection as {@code ClientEvent.Disconnected}. Each is reported once, and no event follows a
 * disconnection.
 *
 * <p>Threading: the client's protocol thread calls these methods, which must not block. Events may
 * be reported from any thread, but with no lock held, because that thread may then run the
 * protocol's next turns and call back into the transport.
 */
public interface Transport {
  /** Makes a client's transport, which tells it what happens. */
  @FunctionalInterface
  interface Factory {
    Transport create(Consumer<ClientEvent> tell);
  }

  /** Begins to connect; what is sent meanwhile is sent then. */
  void connect(long connection, String address);

  /** Sends; dropped if the connection is gone. */
  void send(long connection, ClientMessage message);

  /** The protocol is done with a message that had arrived: one more may come. */
  void taken(long connection);

  /** Ends a connection at once; nothing if it is gone. */
  void disconnect(long connection);

  /** What hinders a coordinator that is reached from serving, for people; empty if unknown. */
  default String trouble() {
    return "";
  }

  /** The client is closed: nothing is asked of it any more. Nothing to do by default. */
  default void close() {}

  /**
   * Waits, after {@link #close} and by whoever closes the client, until nothing is held any more
   * whose owner may now do away with it (a file, say); for a bounded time. Nothing by default.
   */
  default void awaitClosed() throws InterruptedException {}
}
