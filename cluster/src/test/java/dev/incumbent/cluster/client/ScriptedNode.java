package dev.incumbent.cluster.client;

import dev.incumbent.cluster.wire.Keepalive;
import dev.incumbent.cluster.wire.StreamListener;
import dev.incumbent.cluster.wire.WireServer;
import dev.incumbent.cluster.wire.WireStream;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.Predecessor;
import dev.incumbent.session.SessionId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A node over real connections that leads and grants whatever is asked for at once, and that can be
 * told to stop acknowledging, to say something, or to be gone.
 *
 * <p>Threads: safe for use by any thread.
 */
final class ScriptedNode implements AutoCloseable {
  private final List<ClientMessage> received = new ArrayList<>();
  private final TreeMap<Long, ServerMessage.Response> answers = new TreeMap<>();
  private final WireServer server;
  private final List<String> fences = new ArrayList<>();
  private final List<Predecessor> predecessors = new ArrayList<>();
  private Optional<WireStream> stream = Optional.empty();
  private SessionId session = new SessionId(0, 0);
  private boolean open;
  private boolean acknowledges = true;
  private boolean grants = true;
  private long change;
  private long lastToken;
  private int closedStreams;

  ScriptedNode() {
    InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Keepalive patient = new Keepalive(Duration.ofMinutes(1), Duration.ofMinutes(1));
    try {
      server = WireServer.start(loopback, _ -> new Accepting(), patient);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  String address() {
    return "127.0.0.1:" + server.port();
  }

  synchronized void acknowledge(boolean value) {
    acknowledges = value;
  }

  /** Whether campaigns are granted at once, or only put into the queue. */
  synchronized void grant(boolean value) {
    grants = value;
  }

  /** The next grants name this fence, as a predecessor's. */
  synchronized void addFenceToClaim(String name) {
    fences.add(name);
  }

  /** The next grants name this predecessor. */
  synchronized void addPredecessor(Predecessor predecessor) {
    predecessors.add(predecessor);
  }

  synchronized <T extends ClientMessage> List<T> received(Class<T> kind) {
    return received.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** The operations of that kind in the order of their arrival, repetitions included. */
  synchronized <T extends Operation> List<T> requested(Class<T> kind) {
    return received(ClientMessage.Request.class).stream()
        .map(ClientMessage.Request::operation)
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  synchronized int closedStreams() {
    return closedStreams;
  }

  synchronized void tell(SessionEvent event) {
    send(new ServerMessage.Event(session, ++change, event));
  }

  synchronized void send(ServerMessage message) {
    stream.orElseThrow().send(WireFormat.encode(message));
  }

  /** Is gone, as a crashed process is. */
  @Override
  public void close() {
    server.close();
  }

  private final class Accepting implements StreamListener {
    @Override
    public void opened(WireStream from) {}

    @Override
    public void received(WireStream from, byte[] message) {
      take(from, WireFormat.decodeClientMessage(message));
      from.consumed();
    }

    @Override
    public void congested(WireStream from, boolean congested) {}

    @Override
    public void closed(WireStream from, boolean byOtherSide) {
      gone();
    }
  }

  private synchronized void gone() {
    closedStreams++;
  }

  private synchronized void take(WireStream from, ClientMessage message) {
    received.add(message);
    if (message instanceof ClientMessage.Hello) {
      welcome(from);
    } else if (message instanceof ClientMessage.Open opening) {
      session = opening.session();
      open = true;
      send(new ServerMessage.Opened(session, opening.renewal(), opening.ttlMillis(), change));
    } else if (message instanceof ClientMessage.Renew renew && open && acknowledges) {
      send(new ServerMessage.Renewed(renew.session(), renew.renewal(), change));
    } else if (message instanceof ClientMessage.Request request) {
      answer(request);
    } else if (message instanceof ClientMessage.Close close) {
      send(new ServerMessage.SessionGone(close.session()));
    } else if (message instanceof ClientMessage.Read read) {
      send(
          new ServerMessage.ReadAnswer(
              read.id(),
              new dev.incumbent.core.protocol.Answer.Value(Optional.empty()),
              1,
              !read.stale(),
              OptionalLong.empty()));
    }
  }

  private synchronized void welcome(WireStream from) {
    stream = Optional.of(from);
    send(new ServerMessage.Welcome(1, "scripted", "n1", List.of(address())));
    send(new ServerMessage.Leader(1, true, Optional.of(address())));
  }

  /** Like a real node, it replies to a campaign before it sends the grant. */
  private void answer(ClientMessage.Request request) {
    boolean isNew = !answers.containsKey(request.sequence());
    if (isNew) {
      answers.put(
          request.sequence(),
          new ServerMessage.Response(
              request.session(), request.sequence(), apply(request.operation())));
    }
    send(answers.get(request.sequence()));
    if (isNew && grants && request.operation() instanceof Operation.Campaign campaign) {
      long token = ++lastToken;
      tell(
          new SessionEvent.Granted(
              campaign.election(),
              campaign.candidate(),
              new FencingToken(token),
              new GrantId(token, token),
              fences,
              predecessors));
    }
  }

  private OperationResult apply(Operation operation) {
    if (operation instanceof Operation.Release release) {
      tell(new SessionEvent.Ended(release.election(), release.token(), release.reason()));
    } else if (operation instanceof Operation.Put) {
      return new OperationResult.Written(1);
    } else if (operation instanceof Operation.Revoke revoke) {
      tell(new SessionEvent.Withdrawn(revoke.election(), revoke.token(), EndReason.REVOKED));
      return new OperationResult.Noted(revoke.token());
    }
    return new OperationResult.Done();
  }
}
