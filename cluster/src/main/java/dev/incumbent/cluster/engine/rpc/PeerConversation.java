package dev.incumbent.cluster.engine.rpc;

import dev.incumbent.cluster.wire.RefusalLog;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/**
 * Serves one incoming peer connection. It executes each request, syncs what the request changed,
 * and only then replies (S-8). If the sync fails, the peer gets a failure.
 *
 * <p>Threads: {@link #run} blocks until the connection ends. An append is answered on the Ratis
 * thread that completes its write, so that further requests can be read in the meantime.
 */
final class PeerConversation implements Runnable {

  private static final System.Logger LOG = System.getLogger(PeerConversation.class.getName());

  private static final RefusalLog REFUSALS = new RefusalLog(LOG);

  private final SocketChannel channel;
  private final PeerAuthenticator authenticator;
  private final PeerIdentity self;
  private final PeerRequests server;
  private final TransportHooks hooks;
  private final int maxBody;
  private final ReentrantLock writing = new ReentrantLock();
  private volatile WritableByteChannel out;
  private volatile boolean greeted;

  PeerConversation(
      SocketChannel channel,
      PeerAuthenticator authenticator,
      PeerIdentity self,
      PeerRequests server,
      TransportHooks hooks,
      int maxBody) {
    this.channel = channel;
    this.out = channel;
    this.authenticator = authenticator;
    this.self = self;
    this.server = server;
    this.hooks = hooks;
    this.maxBody = maxBody;
  }

  @Override
  public void run() {
    try (channel) {
      PeerConnection connection = authenticator.accept(channel);
      out = connection.out();
      ReadableByteChannel in = connection.in();
      greet(in);
      while (true) {
        serve(PeerFrame.read(in, maxBody));
      }
    } catch (EOFException _) {
      LOG.log(System.Logger.Level.DEBUG, "A peer closed its connection");
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "A connection from a peer ended: {0}", e.getMessage());
    }
  }

  /** Exchanges hellos. The reason for a rejection is both sent to the caller and logged. */
  private void greet(ReadableByteChannel in) throws IOException {
    PeerFrame first = PeerFrame.read(in, PeerFrame.MAX_HELLO);
    try {
      PeerHello hello = PeerHello.read(first);
      self.requirePeer(hello);
      greeted = true;
      send(self.helloTo(hello.from()).frame());
    } catch (IOException e) {
      REFUSALS.warn("Rejected a peer at " + host() + ": " + e.getMessage());
      send(PeerFrame.failure(first.call(), e.getMessage()));
      throw e;
    }
  }

  private String host() throws IOException {
    InetSocketAddress address = (InetSocketAddress) channel.getRemoteAddress();
    return address.getAddress().getHostAddress();
  }

  private void serve(PeerFrame request) throws IOException {
    try {
      switch (request.kind()) {
        case APPEND -> append(request);
        case VOTE -> reply(request, vote(request));
        case START_ELECTION -> reply(request, startElection(request));
        case INSTALL -> reply(request, install(request));
        default -> throw new IOException("expected a request, but received " + request.kind());
      }
    } catch (IOException | RuntimeException e) {
      send(PeerFrame.failure(request.call(), e.toString()));
    }
  }

  private void append(PeerFrame request) throws IOException {
    var _ =
        server
            .appendEntriesAsync(AppendEntriesRequestProto.parseFrom(request.body()))
            .thenApply(this::synced)
            .whenComplete((reply, error) -> {
              if (error == null) {
                reply(request, reply);
              } else {
                send(PeerFrame.failure(request.call(), error.toString()));
              }
            });
  }

  private AppendEntriesReplyProto synced(AppendEntriesReplyProto reply) {
    try {
      hooks.beforeMessage();
      return reply;
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private MessageLite vote(PeerFrame request) throws IOException {
    MessageLite reply = server.requestVote(RequestVoteRequestProto.parseFrom(request.body()));
    hooks.beforeMessage();
    return reply;
  }

  private MessageLite startElection(PeerFrame request) throws IOException {
    MessageLite reply =
        server.startLeaderElection(StartLeaderElectionRequestProto.parseFrom(request.body()));
    hooks.beforeMessage();
    return reply;
  }

  private MessageLite install(PeerFrame request) throws IOException {
    MessageLite reply =
        server.installSnapshot(InstallSnapshotRequestProto.parseFrom(request.body()));
    hooks.beforeMessage();
    return reply;
  }

  private void reply(PeerFrame request, MessageLite reply) {
    send(new PeerFrame(PeerFrame.Kind.REPLY, request.call(), reply.toByteArray()));
  }

  /** Closes the connection if the write fails. The peer then retries on a new one. */
  private void send(PeerFrame answer) {
    writing.lock();
    try {
      answer.writeTo(out);
    } catch (IOException _) {
      close();
    } finally {
      writing.unlock();
    }
  }

  /** Returns whether the other side has sent a valid hello. */
  boolean isGreeted() {
    return greeted;
  }

  void close() {
    PeerSockets.closeQuietly(channel);
  }
}
