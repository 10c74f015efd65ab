package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimWire;
import java.util.List;
import java.util.TreeMap;

/** A client's streams to the nodes of a cluster. */
final class SimStreamWire implements SimWire {
  private static final long STREAMS_A_LIFE = 1_000_000;

  private final SimWorld world;
  private final RaftGroup group;
  private final SimClient client;
  private final long firstStream;
  private final TreeMap<Long, SimStream> streams = new TreeMap<>();
  private long streamsMade;

  SimStreamWire(SimWorld world, RaftGroup group, SimClient client, long number) {
    this.world = world;
    this.group = group;
    this.client = client;
    firstStream = number * STREAMS_A_LIFE;
  }

  @Override
  public void connect(long connection, String address) {
    group
        .find(address)
        .ifPresent(
            node -> {
              long id = firstStream + ++streamsMade;
              streams.put(connection, new SimStream(world, id, client, connection, node));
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
      stream.toNode(message);
    }
  }

  @Override
  public boolean serves(long connection) {
    return streams.containsKey(connection);
  }

  @Override
  public void died(boolean seen) {
    streams.values().forEach(stream -> stream.clientDied(seen));
  }

  @Override
  public List<SimStream> streams() {
    return List.copyOf(streams.values());
  }
}
