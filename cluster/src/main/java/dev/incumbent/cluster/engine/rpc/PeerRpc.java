package dev.incumbent.cluster.engine.rpc;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.PeerProxyMap;

/**
 * Implements the Ratis RPC interface: sends requests to peers, and listens for theirs.
 *
 * <p>Guarantees: a node's own vote is synced before it requests votes that count, and the changes
 * from a peer's request are synced before the reply is sent (S-8). Syncing the leader's own log is
 * not the transport's job.
 *
 * <p>Threads: called on Ratis threads. A request blocks until its reply, except for {@link
 * #append}.
 */
@SuppressWarnings("ReferenceEquality")
final class PeerRpc extends RaftServerRpcWithProxy<PeerLines, PeerProxyMap<PeerLines>> {

  /**
   * The timeout multiplier for bulk calls. It allows for a slow disk, and for loading a whole
   * snapshot before its last chunk is acknowledged.
   */
  private static final int BULK_TIMES = 10;

  private final PeerTransport.Settings settings;
  private final EntryReceiver entries;
  private final PeerRequests requests;
  private final EarlyVotes earlyVotes;
  private final PeerAuthenticator authenticator;
  private volatile Optional<PeerListener> listener = Optional.empty();

  /** A vote may take the whole election timeout, or raising that would not help a slow disk. */
  private final long electionMillis;

  /** The newest leadership of this node, and its followers. */
  private Optional<LeaderState> leadership = Optional.empty();

  private FollowerProgress followers = new FollowerProgress();

  PeerRpc(PeerTransport.Settings settings, RaftServer server) {
    super(server::getId, id -> new PeerProxyMap<>(id.toString(), peer -> connect(settings, peer)));
    this.settings = settings;
    this.electionMillis =
        RaftServerConfigKeys.Rpc.timeoutMax(server.getProperties()).toLong(TimeUnit.MILLISECONDS);
    this.earlyVotes = new EarlyVotes(server, settings, this::sendVote);
    this.authenticator = new PeerAuthenticator(settings.security());
    this.entries = new EntryReceiver(server, settings.threads(), bulkMillis());
    this.requests =
        new PeerRequests(
            server,
            entries,
            earlyVotes,
            new SnapshotReceiver(server, entries, settings.hooks()),
            new TransitionVoting(server, RaftGroupId.valueOf(settings.self().formation())));
  }

  private static PeerLines connect(PeerTransport.Settings settings, RaftPeer peer) {
    String address = peer.getAddress();
    int colon = address.lastIndexOf(':');
    PeerLine.Endpoint endpoint =
        new PeerLine.Endpoint(
            address.substring(0, colon),
            Integer.parseInt(address.substring(colon + 1)),
            settings.requestMillis(),
            settings.maxBody(),
            settings.security());
    PeerLine.Pair pair = new PeerLine.Pair(settings.self(), peer.getId().toString());
    return new PeerLines(endpoint, pair, settings.threads(), settings.timer());
  }

  @Override
  protected void startImpl() {
    PeerListener started =
        new PeerListener(
            settings.socket(),
            settings.threads(),
            channel ->
                new PeerConversation(
                    channel,
                    authenticator,
                    settings.self(),
                    requests,
                    settings.hooks(),
                    settings.maxBody()));
    listener = Optional.of(started);
    started.start();
  }

  @Override
  public void closeImpl() throws IOException {
    super.closeImpl();
    try (authenticator) {
      if (listener.isPresent()) {
        listener.get().close();
      }
    }
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return (InetSocketAddress) settings.socket().socket().getLocalSocketAddress();
  }

  @Override
  public RpcType getRpcType() {
    return PeerTransport.TYPE;
  }

  Optional<LeaderCommit> leaderCommit() {
    return requests.leaderCommit();
  }

  boolean isReplacingEntries() {
    return entries.isReplacing();
  }

  synchronized FollowerProgress followersOf(LeaderState asked) {
    if (leadership.filter(it -> it == asked).isEmpty()) {
      leadership = Optional.of(asked);
      followers = new FollowerProgress();
    }
    return followers;
  }

  /** Sends a heartbeat on the quick connection, so that it overtakes requests with entries. */
  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
    RaftRpcRequestProto header = request.getServerRequest();
    try {
      if (request.getEntriesCount() == 0) {
        settings.hooks().requireProgress();
      }
      CompletableFuture<byte[]> answer =
          request.getEntriesCount() == 0
              ? quickly(PeerFrame.Kind.APPEND, header, request)
              : inBulk(PeerFrame.Kind.APPEND, header, request);
      return answer.thenApply(bytes -> parse(AppendEntriesReplyProto::parseFrom, bytes));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private interface Parser<T> {
    T parse(byte[] bytes) throws InvalidProtocolBufferException;
  }

  private static <T> T parse(Parser<T> parser, byte[] bytes) {
    try {
      return parser.parse(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new CompletionException(e);
    }
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return await(append(request));
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    settings.hooks().requireProgress();
    try {
      if (!request.getPreVote()) {
        entries.awaitReplaced(settings.requestMillis());
        settings.hooks().beforeMessage();
      }
      return RequestVoteReplyProto.parseFrom(await(sendVote(request)));
    } finally {
      // A new term follows a granted pre-vote, and a round that has timed out.
      earlyVotes.expectCampaign();
    }
  }

  private CompletableFuture<byte[]> sendVote(RequestVoteRequestProto request) throws IOException {
    long millis = Math.max(settings.requestMillis(), request.getPreVote() ? 0 : electionMillis);
    return peer(request.getServerRequest())
        .callQuickly(PeerFrame.Kind.VOTE, request.toByteArray(), millis);
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return StartLeaderElectionReplyProto.parseFrom(
        await(quickly(PeerFrame.Kind.START_ELECTION, request.getServerRequest(), request)));
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return await(install(request));
  }

  CompletableFuture<InstallSnapshotReplyProto> install(InstallSnapshotRequestProto piece)
      throws IOException {
    return inBulk(PeerFrame.Kind.INSTALL, piece.getServerRequest(), piece)
        .thenApply(bytes -> parse(InstallSnapshotReplyProto::parseFrom, bytes));
  }

  private CompletableFuture<byte[]> quickly(
      PeerFrame.Kind kind, RaftRpcRequestProto header, MessageLite request) throws IOException {
    return peer(header).callQuickly(kind, request.toByteArray(), settings.requestMillis());
  }

  private CompletableFuture<byte[]> inBulk(
      PeerFrame.Kind kind, RaftRpcRequestProto header, MessageLite request) throws IOException {
    PeerLines peer = peer(header);
    byte[] body = request.toByteArray();
    if (body.length <= PeerLogAppender.SMALL_BYTES) {
      return peer.callInBulk(kind, body, bulkMillis());
    }
    // A large write can block on a slow connection, and must not delay the heartbeat thread.
    return CompletableFuture.completedFuture(body)
        .thenComposeAsync(
            large -> peer.callInBulk(kind, large, bulkMillis()),
            task -> settings.threads().newThread(task).start());
  }

  private long bulkMillis() {
    return (long) settings.requestMillis() * BULK_TIMES;
  }

  private PeerLines peer(RaftRpcRequestProto header) throws IOException {
    return getProxies().getProxy(RaftPeerId.valueOf(header.getReplyId()));
  }

  static <T> T await(CompletableFuture<T> answer) throws IOException {
    try {
      return answer.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }
}
