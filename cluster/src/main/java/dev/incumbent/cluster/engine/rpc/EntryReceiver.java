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
 * Receives a leader's entries, and replies once they are on disk (S-8).
 *
 * <p>Ratis replies immediately for entries that are already in its log, although they may not be
 * flushed yet: they may come from a request whose reply was lost, or from this node's time as
 * leader. A reply therefore waits for every earlier batch, and then until the log is flushed up to
 * its last entry. The flush index alone is not enough, because when entries are replaced it is
 * lowered only once the truncation reaches the disk.
 *
 * <p>Threads: thread-safe.
 */
final class EntryReceiver {

  /**
   * Entries that are being written.
   *
   * @param replaces whether they may overwrite other entries
   * @param written completes, always normally, when Ratis is done with them
   */
  private record Batch(boolean replaces, CompletableFuture<Void> written) {}

  private final RaftServer server;
  private final ThreadFactory threads;
  private final long boundNanos;
  private final Set<Batch> inFlight = ConcurrentHashMap.newKeySet();

  /** Serializes changes to the log, because Ratis rejects or interleaves concurrent ones. */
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
      inFlight.add(batch);
      try {
        taken = server.appendEntriesAsync(request);
      } catch (IOException | RuntimeException e) {
        end(batch);
        throw e;
      }
      // The log has the entries now, so every earlier batch is either in flight or written.
      before = written(other -> !other.equals(batch));
    }
    return taken
        .whenComplete((_, _) -> end(batch))
        .thenCombine(before, (reply, _) -> reply)
        .thenCompose(reply -> flushed(log, last, reply));
  }

  private RaftLog log(RaftRpcRequestProto header) throws IOException {
    return server.getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId())).getRaftLog();
  }

  private void end(Batch batch) {
    inFlight.remove(batch);
    batch.written().complete(null);
  }

  private CompletableFuture<Void> written(Predicate<Batch> which) {
    return CompletableFuture.allOf(
        inFlight.stream()
            .filter(which)
            .map(Batch::written)
            .toArray(size -> new CompletableFuture<?>[size]));
  }

  private CompletableFuture<AppendEntriesReplyProto> flushed(
      RaftLog log, TermIndex last, AppendEntriesReplyProto reply) {
    if (reply.getResult() != AppendResult.SUCCESS || log.getFlushIndex() >= last.getIndex()) {
      return CompletableFuture.completedFuture(reply);
    }
    // Rare: the entries were already in the log. Wait on a new thread, so as not to block others.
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
    return inFlight.stream().anyMatch(Batch::replaces);
  }

  /**
   * Waits until no replacement of entries is pending. Until then, if this node became the leader,
   * Ratis could count it as having entries that are not on its disk.
   */
  void awaitReplaced(long boundMillis) throws IOException {
    await(written(Batch::replaces), TimeUnit.MILLISECONDS.toNanos(boundMillis));
  }

  /**
   * Makes Ratis replace the log with a leader's snapshot. It first waits until the whole log is
   * written, because Ratis would drop pending writes and then wait for them forever.
   *
   * <p>A log that contains the snapshot's last entry contains the whole snapshot. It is kept,
   * because other nodes may rely on its later entries. Ratis would append the next entry after the
   * snapshot instead of after the log, and then close the node because of the gap.
   *
   * <p>A log that conflicts with the snapshot is truncated at the snapshot's index. Ratis would
   * keep conflicting entries beyond it, and this node could later replicate them as leader.
   *
   * @param lastPiece the last request that Ratis has accepted, without its data
   * @param configuration the snapshot's configuration; empty at the first format level
   */
  InstallSnapshotReplyProto replaceLog(
      InstallSnapshotRequestProto lastPiece, Optional<LogEntryProto> configuration)
      throws IOException {
    TermIndex included = TermIndex.valueOf(lastPiece.getSnapshotChunk().getTermIndex());
    RaftLog log = log(lastPiece.getServerRequest());
    synchronized (turn) {
      await(written(_ -> true), boundNanos);
      TermIndex last = log.getLastEntryTermIndex();
      if (last != null) {
        // Entries that this node wrote as leader belong to no batch.
        awaitFlush(log, last);
      }
      TermIndex own = log.getTermIndex(included.getIndex());
      if (included.equals(own)) {
        // A snapshot has only committed entries. Ratis then treats it as already installed.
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
        var _ =
            server.installSnapshot(
                sent.toBuilder()
                    .setLastRaftConfigurationLogEntryProto(configuration.get())
                    .build());
      }
      InstallSnapshotReplyProto reply = server.installSnapshot(following(sent, true));
      if (reply.getResult() == InstallSnapshotResult.SUCCESS) {
        // Ratis never completes the batches that were in flight.
        inFlight.forEach(this::end);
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

  /**
   * Truncates the log. This is tracked like a batch, so that after a timeout the next change still
   * waits for it.
   */
  private CompletableFuture<Long> endAt(RaftLog log, long last) {
    Batch cut = new Batch(true, new CompletableFuture<>());
    inFlight.add(cut);
    return log.truncate(last + 1).whenComplete((_, _) -> end(cut));
  }

  private static void await(CompletableFuture<?> written, long nanos) throws IOException {
    try {
      written.get(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the disk that holds the log is not responding", e);
    }
  }
}
