package dev.incumbent.cluster.engine.rpc;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;

/**
 * Takes in a leader's entries, and answers once they are on disk (S-8).
 *
 * <p>The library answers at once for entries that its log has already. They may still wait for the
 * disk: a request brought them whose answer was lost, or this node wrote them as leader. So an
 * answer waits for every batch that was taken in before it, and then until the log is flushed that
 * far. The flushed index alone does not tell: where entries are replaced it is lowered only when
 * the disk comes to it.
 *
 * <p>Threads: any.
 */
final class EntryReceiver {

  /**
   * Entries on their way to the disk.
   *
   * @param replaces whether the log may have had others in their place
   * @param written completed, always without a failure, when the library is done with them
   */
  private record Batch(boolean replaces, CompletableFuture<Void> written) {}

  private final RaftServer server;
  private final ThreadFactory threads;
  private final long boundNanos;
  private final Set<Batch> underWay = ConcurrentHashMap.newKeySet();

  /** Held by whoever changes the log: the library refuses a second one, or mixes up the two. */
  private final Object turn = new Object();

  /**
   * @param boundMillis how long a leader waits for an answer
   */
  EntryReceiver(RaftServer server, ThreadFactory threads, long boundMillis) {
    this.server = server;
    this.threads = threads;
    this.boundNanos = TimeUnit.MILLISECONDS.toNanos(boundMillis);
  }

  CompletableFuture<AppendEntriesReplyProto> take(AppendEntriesRequestProto request)
      throws IOException {
    RaftLog log = log(request.getServerRequest());
    TermIndex last = TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
    Batch batch;
    CompletableFuture<AppendEntriesReplyProto> taken;
    CompletableFuture<Void> before;
    synchronized (turn) {
      boolean replaces = log.getNextIndex() > request.getEntries(0).getIndex();
      batch = new Batch(replaces, new CompletableFuture<>());
      underWay.add(batch);
      try {
        taken = server.appendEntriesAsync(request);
      } catch (IOException | RuntimeException e) {
        end(batch);
        throw e;
      }
      // By now the log has the entries: whatever it took in before them is under way, or written.
      before = written(other -> !other.equals(batch));
    }
    return taken
        .whenComplete((reply, error) -> end(batch))
        .thenCombine(before, (reply, unused) -> reply)
        .thenCompose(reply -> flushed(log, last, reply));
  }

  private RaftLog log(RaftRpcRequestProto header) throws IOException {
    return server.getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId())).getRaftLog();
  }

  private void end(Batch batch) {
    underWay.remove(batch);
    batch.written().complete(null);
  }

  private CompletableFuture<Void> written(Predicate<Batch> which) {
    return CompletableFuture.allOf(
        underWay.stream()
            .filter(which)
            .map(Batch::written)
            .toArray(size -> new CompletableFuture<?>[size]));
  }

  private CompletableFuture<AppendEntriesReplyProto> flushed(
      RaftLog log, TermIndex last, AppendEntriesReplyProto reply) {
    if (reply.getResult() != AppendResult.SUCCESS || log.getFlushIndex() >= last.getIndex()) {
      return CompletableFuture.completedFuture(reply);
    }
    // Rare: the entries were in the log before the request. Others must not wait for them.
    return CompletableFuture.supplyAsync(
        () -> {
          awaitFlush(log, last);
          return reply;
        },
        task -> threads.newThread(task).start());
  }

  private void awaitFlush(RaftLog log, TermIndex last) {
    long beganNanos = System.nanoTime();
    while (log.getFlushIndex() < last.getIndex()) {
      boolean isReplaced = !last.equals(log.getTermIndex(last.getIndex()));
      if (isReplaced || System.nanoTime() - beganNanos > boundNanos) {
        throw new CompletionException(new IOException("entry " + last + " is not on disk"));
      }
      pause();
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CompletionException(e);
    }
  }

  boolean isReplacing() {
    return underWay.stream().anyMatch(Batch::replaces);
  }

  /**
   * Returns once no entry waits to be replaced: until then the library could count this node, were
   * it leader, for entries that its disk does not have.
   */
  void awaitReplaced(long boundMillis) throws IOException {
    await(written(Batch::replaces), TimeUnit.MILLISECONDS.toNanos(boundMillis));
  }

  /**
   * Has the library put a leader's snapshot in place of the log, once all that the log has is
   * written: what is not, it would drop, and wait for ever to have written.
   *
   * <p>A log that has the snapshot's last entry has all of it, and stays; others may rely on what
   * follows. The library would write the next entry behind the snapshot instead of behind the log,
   * and close the node for the gap.
   *
   * <p>Entries that the log has in the place of the leader's end with the snapshot. The library
   * would keep them where more of them follow, and this node send them to others as leader.
   *
   * @param lastPiece the last request that the library has accepted, without its data
   * @param configuration the snapshot's; empty at the first format level
   */
  InstallSnapshotReplyProto replaceLog(
      InstallSnapshotRequestProto lastPiece, Optional<LogEntryProto> configuration)
      throws IOException {
    TermIndex included = TermIndex.valueOf(lastPiece.getSnapshotChunk().getTermIndex());
    RaftLog log = log(lastPiece.getServerRequest());
    synchronized (turn) {
      await(written(batch -> true), boundNanos);
      TermIndex last = log.getLastEntryTermIndex();
      if (last != null) {
        // What this node wrote as leader was in no batch.
        awaitFlush(log, last);
      }
      TermIndex own = log.getTermIndex(included.getIndex());
      if (included.equals(own)) {
        // A snapshot has committed entries only. The library then finds it installed.
        log.updateCommitIndex(included.getIndex(), included.getTerm(), false);
      } else if (own != null) {
        await(endAt(log, included.getIndex()), boundNanos);
      }
      InstallSnapshotRequestProto sent = lastPiece;
      // Ratis drops every later configuration, so a log that stays must not be given this one. It
      // comes first, so that the node never campaigns with the new log and the old voters.
      if (configuration.isPresent()
          && !included.equals(own)
          && log.getLastCommittedIndex() < included.getIndex()) {
        sent = following(sent, false);
        var unused =
            server.installSnapshot(
                sent.toBuilder()
                    .setLastRaftConfigurationLogEntryProto(configuration.get())
                    .build());
      }
      InstallSnapshotReplyProto reply = server.installSnapshot(following(sent, true));
      if (reply.getResult() == InstallSnapshotResult.SUCCESS) {
        // The library forgets what was under way.
        underWay.forEach(this::end);
      }
      return reply;
    }
  }

  private static InstallSnapshotRequestProto following(
      InstallSnapshotRequestProto request, boolean done) {
    SnapshotChunkProto piece = request.getSnapshotChunk();
    return request.toBuilder()
        .setSnapshotChunk(
            piece.toBuilder().setRequestIndex(piece.getRequestIndex() + 1).setDone(done))
        .build();
  }

  /** Under way like a batch: whoever gives up waiting for it waits again before the next change. */
  private CompletableFuture<Long> endAt(RaftLog log, long last) {
    Batch cut = new Batch(true, new CompletableFuture<>());
    underWay.add(cut);
    return log.truncate(last + 1).whenComplete((index, error) -> end(cut));
  }

  private static void await(CompletableFuture<?> written, long nanos) throws IOException {
    try {
      written.get(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the disk that holds the log is not responding", e);
    }
  }
}
