package dev.incumbent.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.front.FrontServer;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.cluster.wire.StreamListener;
import dev.incumbent.cluster.wire.WireStream;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.hosts.Ports;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("cluster")
@Timeout(60)
class ClientConnectionsTest {
  private static final SessionId SESSION = new SessionId(1, 2);

  /** Sends to whoever comes, as fast as it can, and leaves the transport no time between. */
  private record Sending(List<byte[]> messages) implements StreamListener {
    @Override
    public void opened(WireStream stream) {
      messages.forEach(stream::send);
    }

    @Override
    public void received(WireStream stream, byte[] message) {}

    @Override
    public void congested(WireStream stream, boolean congested) {}

    @Override
    public void closed(WireStream stream, boolean byOtherSide) {}
  }

  @Test
  void receivesAllThatASessionOfAHundredThousandLeadershipsHolds() throws Exception {
    ServerMessage state = stateOf(100_000);
    byte[] message = WireFormat.encode(state);
    assertThat((long) message.length).isGreaterThan(4L * WireFormat.MAX_MESSAGE_BYTES);

    assertThat(received(List.of(message, message, message))).containsExactly(state, state, state);
  }

  private static List<ServerMessage> received(List<byte[]> sent) throws InterruptedException {
    int port = Ports.free(1).getFirst();
    BlockingQueue<ClientEvent> told = new LinkedBlockingQueue<>();
    StreamListener sending = new Sending(sent);
    ClientConnections connections =
        new ClientConnections(new ConcurrentSkipListSet<>(), told::add, TransportSecurity.NONE);
    FrontServer server =
        FrontServer.start(
            new Address("127.0.0.1", port),
            new FrontServer.Services(
                sending, sending, sending, CompletableFuture::completedFuture));
    try {
      connections.connect(1, "127.0.0.1:" + port);
      List<ServerMessage> received = new ArrayList<>();
      while (received.size() < sent.size()) {
        ClientEvent event = told.poll(20, TimeUnit.SECONDS);
        assertThat(event).isInstanceOf(ClientEvent.Received.class);
        received.add(((ClientEvent.Received) event).message());
      }
      return received;
    } finally {
      connections.disconnect(1);
      connections.close();
      server.close();
    }
  }

  private static ServerMessage stateOf(int leaderships) {
    List<ServerMessage.Held> held = new ArrayList<>();
    for (long number = 1; number <= leaderships; number++) {
      held.add(
          new ServerMessage.Held(
              new ElectionName("shard-" + number),
              new CandidateName("replica"),
              new FencingToken(number),
              new GrantId(number, -number),
              List.of(),
              List.of(),
              true,
              Optional.empty(),
              Optional.empty()));
    }
    return new ServerMessage.SessionState(SESSION, 1, held, List.of());
  }
}
