package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimTransport;
import java.util.List;
import java.util.TreeMap;

/** A client's streams to the nodes of a cluster. */
final class ClusterTransport implements SimTransport {
  private static final long STREAM_IDS_PER_CLIENT = 1_000_000;

  private final SimEnvironment environment;
  private final SimCluster cluster;
  private final SimClient client;
  private final long firstStreamId;
  private final TreeMap<Long, SimStream> streams = new TreeMap<>();
  private long streamsOpened;

  ClusterTransport(
      SimEnvironment environment, SimCluster cluster, SimClient client, long clientId) {
    this.environment = environment;
    this.cluster = cluster;
    this.client = client;
    firstStreamId = clientId * STREAM_IDS_PER_CLIENT;
  }

  @Override
  public void connect(long connection, String address) {
    cluster
        .nodeAt(address)
        .ifPresent(node -> {
          long id = firstStreamId + ++streamsOpened;
          streams.put(connection, new SimStream(environment, id, client, connection, node));
        });
  }

  @Override
  public void disconnect(long connection) {
    SimStream stream = streams.remove(connection);
    if (stream != null) {
      stream.closeByClient();
    }
  }

  @Override
  public void send(long connection, ClientMessage message) {
    SimStream stream = streams.get(connection);
    if (stream != null) {
      stream.sendToNode(message);
    }
  }

  @Override
  public boolean isOpen(long connection) {
    return streams.containsKey(connection);
  }

  @Override
  public void onCrash(boolean peersNotice) {
    streams.values().forEach(stream -> stream.onClientCrash(peersNotice));
  }

  /** The open streams of a client of the cluster. */
  static List<SimStream> streams(SimClient client) {
    return List.copyOf(((ClusterTransport) client.transport()).streams.values());
  }
}
