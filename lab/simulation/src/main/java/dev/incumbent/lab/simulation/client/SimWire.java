package dev.incumbent.lab.simulation.client;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.lab.simulation.cluster.SimStream;
import java.util.List;

/** A client's way to its coordinator, in one life of its process. */
public interface SimWire {
  void connect(long connection, String address);

  void disconnect(long connection);

  void send(long connection, ClientMessage message);

  /** Whether the client still hears what arrives there. */
  boolean serves(long connection);

  /**
   * The process is dead.
   *
   * @param seen whether those at the other ends notice at once
   */
  void died(boolean seen);

  /** The streams of a network that it consists of, if it does. */
  default List<SimStream> streams() {
    return List.of();
  }
}
