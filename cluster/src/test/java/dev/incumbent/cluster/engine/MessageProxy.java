package dev.incumbent.cluster.engine;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * The way to one node; it understands the messages, so that a test can count, delay or lose one.
 */
final class MessageProxy implements AutoCloseable {

  /**
   * A request on its way to the node, or its answer on the way back.
   *
   * @param answer empty for the request
   */
  record Message(int kind, ByteString request, Optional<ByteString> answer) {

    private Message answeredBy(ByteString body) {
      return new Message(kind, request, Optional.of(body));
    }

    boolean isAnswer() {
      return answer.isPresent();
    }

    boolean hasEntries() {
      return kind == 3
          && parse(AppendEntriesRequestProto::parseFrom, request).getEntriesCount() > 0;
    }

    /** Whether it carries a configuration with so many new and old voters. */
    boolean hasConfiguration(int voters, int oldVoters) {
      return kind == 3
          && parse(AppendEntriesRequestProto::parseFrom, request).getEntriesList().stream()
              .map(entry -> entry.getConfigurationEntry())
              .anyMatch(it -> it.getPeersCount() == voters && it.getOldPeersCount() == oldVoters);
    }

    boolean isHeartbeat() {
      return kind == 3 && !hasEntries();
    }

    /** Whether the node says that it has the entries. */
    boolean isSuccess() {
      return isAnswer()
          && parse(AppendEntriesReplyProto::parseFrom, answer.get()).getResult()
              == AppendEntriesReplyProto.AppendResult.SUCCESS;
    }

    boolean isVote() {
      return kind == 2;
    }

    /** Whether a candidate asks in a term of its own, and not only whether it might win. */
    boolean isElection() {
      return isVote()
          && !isAnswer()
          && !parse(RequestVoteRequestProto::parseFrom, request).getPreVote();
    }

    boolean isPiece() {
      return kind == 4;
    }

    /** Of the leader that asks. */
    long term() {
      return isPiece()
          ? parse(InstallSnapshotRequestProto::parseFrom, request).getLeaderTerm()
          : parse(AppendEntriesRequestProto::parseFrom, request).getLeaderTerm();
    }

    int pieceIndex() {
      return piece().getRequestIndex();
    }

    boolean isLastPiece() {
      return isPiece() && piece().getDone();
    }

    private SnapshotChunkProto piece() {
      return parse(InstallSnapshotRequestProto::parseFrom, request).getSnapshotChunk();
    }

    private static <T> T parse(Parser<T> parser, ByteString bytes) {
      try {
        return parser.parse(bytes);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private interface Parser<T> {
      T parse(ByteString bytes) throws IOException;
    }
  }

  /** On the thread that forwards the message: who takes his time delays it. */
  @FunctionalInterface
  interface Rule {
    /** Whether it goes through; if not, its connection is closed. */
    boolean passes(Message message);
  }

  private final ServerSocket listener;
  private final int target;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile boolean cut;
  private volatile Rule rule = _ -> true;

  MessageProxy(int target) throws IOException {
    this.target = target;
    this.listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  void rule(Rule changed) {
    rule = changed;
  }

  /** Ends all connections; new ones work. */
  void reset() {
    sockets.forEach(MessageProxy::closeQuietly);
    sockets.clear();
  }

  /** Ends all connections, and each new one at once. */
  void cut() {
    cut = true;
    reset();
  }

  void mend() {
    cut = false;
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        connect(listener.accept());
      } catch (IOException _) {
        // Closed, or nobody listens there yet.
      }
    }
  }

  private void connect(Socket client) throws IOException {
    if (cut) {
      client.close();
      return;
    }
    try {
      Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      sockets.add(client);
      sockets.add(server);
      Map<Long, Message> asked = new ConcurrentHashMap<>();
      start(() -> forward(client, server, asked, false));
      start(() -> forward(server, client, asked, true));
    } catch (IOException _) {
      client.close();
    }
  }

  private void forward(Socket from, Socket to, Map<Long, Message> asked, boolean isAnswer) {
    try (from;
        to) {
      DataInputStream in = new DataInputStream(new BufferedInputStream(from.getInputStream()));
      DataOutputStream out = new DataOutputStream(to.getOutputStream());
      while (true) {
        ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        int kind = frame.get();
        long call = frame.getLong();
        ByteString body = ByteString.copyFrom(frame);
        Optional<Message> message;
        if (isAnswer) {
          message = Optional.ofNullable(asked.remove(call)).map(it -> it.answeredBy(body));
        } else {
          message = Optional.of(new Message(kind, body, Optional.empty()));
          asked.put(call, message.get());
        }
        if (message.isPresent() && !rule.passes(message.get())) {
          return;
        }
        ByteBuffer whole = ByteBuffer.allocate(Integer.BYTES + frame.capacity());
        out.write(whole.putInt(frame.capacity()).put(frame.array()).array());
      }
    } catch (IOException _) {
      // Reset or closed.
    }
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task, "message-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    reset();
  }
}
