package dev.incumbent.lab.simulation.client;

import dev.incumbent.core.protocol.ClientMessage;

/** One client's connections to its coordinator. They end with the client's process. */
public interface SimTransport {
  void connect(long connection, String address);

  void disconnect(long connection);

  void send(long connection, ClientMessage message);

  /** Whether the client still receives messages on that connection. */
  boolean isOpen(long connection);

  /**
   * The client's process crashed.
   *
   * @param peersNotice whether the other ends notice immediately
   */
  void onCrash(boolean peersNotice);
}
