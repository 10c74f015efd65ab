package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SimNetwork;

/**
 * A client's stream to a node. It is ordered in both directions until either side closes it or
 * crashes. The other side learns of the end after all earlier messages or, if nothing signals it,
 * much later from its own keepalive probes.
 */
public final class SimStream {
  private static final long CLIENT_PROBE_NANOS = 8_000 * Scheduler.MILLI;
  private static final long NODE_PROBE_NANOS = 10_000 * Scheduler.MILLI;

  private final SimEnvironment environment;
  private final long id;
  private final SimClient client;
  private final long connection;
  private final SimNode node;
  private final SimNetwork.Pipe upstream;
  private final SimNetwork.Pipe downstream;
  private boolean clientOpen = true;

  SimStream(SimEnvironment environment, long id, SimClient client, long connection, SimNode node) {
    this.environment = environment;
    this.id = id;
    this.client = client;
    this.connection = connection;
    this.node = node;
    upstream = environment.network.pipe(client.machine(), node.machine());
    downstream = environment.network.pipe(node.machine(), client.machine());
    if (node.machine().isUp()) {
      upstream.send(() -> node.onStreamOpened(this));
    } else if (environment.network.areConnected(client.machine(), node.machine())) {
      client
          .machine()
          .after(environment.network.delayNanos(), () -> disconnectClient("connection refused"));
    }
  }

  long id() {
    return id;
  }

  long connection() {
    return connection;
  }

  /** The name of the client's machine. */
  String processName() {
    return client.machine().toString();
  }

  SimNode node() {
    return node;
  }

  /** Whether it is that client's, and the node would learn of its end. */
  boolean connects(SimClient other) {
    return client == other && clientOpen && upstream.isOpen();
  }

  void sendToNode(ClientMessage message) {
    upstream.send(() -> {
      if (node.serves(this)) {
        node.deliver(new HostEvent.Received(id, message));
      }
    });
  }

  void sendToClient(ServerMessage message) {
    downstream.send(() -> client.receive(connection, message));
  }

  /** The client closes the stream, and the node is notified. */
  void closeByClient() {
    if (clientOpen) {
      clientOpen = false;
      downstream.close();
      upstream.send(() -> node.onStreamClosed(this, true));
    }
  }

  /** The node closes the stream, after the messages that it has already sent. */
  void closeByNode() {
    downstream.send(() -> disconnectClient("the node ended the stream"));
    node.machine().after(0, () -> node.onStreamClosed(this, false));
  }

  /** The client's process crashed. */
  void onClientCrash(boolean peerNotices) {
    clientOpen = false;
    downstream.close();
    if (peerNotices) {
      upstream.send(() -> node.onStreamClosed(this, true));
    } else {
      node.machine().after(NODE_PROBE_NANOS, () -> node.onStreamClosed(this, false));
    }
  }

  /** The node's process crashed. */
  void onNodeCrash(boolean peerNotices) {
    upstream.close();
    if (peerNotices) {
      downstream.send(() -> disconnectClient("reset"));
    } else {
      client.machine().after(CLIENT_PROBE_NANOS, () -> disconnectClient("no answer to a probe"));
    }
  }

  /** The network resets the stream. Each side notices immediately, or at its next probe. */
  void reset(boolean seenByClient, boolean seenByNode) {
    environment.tally.count(Exercised.RESET);
    node.machine()
        .after(seenByNode ? 0 : NODE_PROBE_NANOS, () -> node.onStreamClosed(this, seenByNode));
    client
        .machine()
        .after(seenByClient ? 0 : CLIENT_PROBE_NANOS, () -> disconnectClient("connection reset"));
    upstream.close();
    downstream.close();
  }

  private void disconnectClient(String reason) {
    if (clientOpen) {
      clientOpen = false;
      upstream.close();
      downstream.close();
      client.deliver(new ClientEvent.Disconnected(connection, reason));
    }
  }
}
