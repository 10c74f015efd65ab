package dev.incumbent.cluster.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link ReplicatedMachine} to the Ratis state machine interface.
 *
 * <p>Guarantees: a replica that fails to apply an entry reports the failure, applies no further
 * entry, and writes no snapshot. No log entry counts as flushed before its file's directory entry
 * is on disk (S-8).
 *
 * <p>Threads: called on Ratis threads; see each method.
 */
final class MachineAdapter extends BaseStateMachine {

  /** The parts of the engine that the adapter uses. */
  record Wiring(
      EngineEvents events,
      SnapshotWriter snapshots,
      GroupDirectory directory,
      Runnable beforeAppend,
      Consumer<Throwable> fail) {}

  private final ReplicatedMachine machine;
  private final Wiring wiring;
  private final StateMachineStorage storage = new Storage();
  private volatile boolean broken;
  private volatile long configurationTerm;
  private volatile AppliedMembers members = AppliedMembers.INITIAL;

  MachineAdapter(ReplicatedMachine machine, Wiring wiring) {
    this.machine = machine;
    this.wiring = wiring;
  }

  /** Called before the log is opened, on the thread that starts the node. */
  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage files)
      throws IOException {
    super.initialize(server, group, files);
    getLifeCycle().startAndTransition(this::load, IOException.class);
  }

  /**
   * Called under the Ratis server lock before a leader's snapshot is installed. The apply thread
   * may still be running.
   */
  @Override
  public void pause() {
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    wiring.snapshots().abandonWrite();
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  /** Called on the apply thread once the leader's snapshot is installed. */
  @Override
  public void reinitialize() throws IOException {
    getLifeCycle().transition(LifeCycle.State.STARTING);
    wiring.directory().syncAll();
    load();
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  private void load() throws IOException {
    SnapshotFiles files = wiring.directory().snapshots();
    Optional<SnapshotFiles.Snapshot> snapshot = wiring.snapshots().open(files);
    if (snapshot.isPresent()) {
      SnapshotFiles.Snapshot found = snapshot.get();
      adopt(files.read(found, in -> machine.restore(in, found.term(), found.index())));
      setLastAppliedTermIndex(TermIndex.valueOf(found.term(), found.index()));
    }
  }

  /**
   * Called on the apply thread. It never throws, because a closing Ratis server would then spin
   * forever, waiting for the entry.
   */
  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    if (broken) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("this replica is out of service"));
    }
    byte[] data = entry.getStateMachineLogEntry().getLogData().toByteArray();
    try {
      if (AppliedMembers.isAnnouncement(data)) {
        adopt(members.afterAnnouncement(data));
      } else {
        machine.apply(entry.getTerm(), entry.getIndex(), data);
      }
    } catch (RuntimeException | Error e) {
      broken = true;
      wiring.fail().accept(e);
      return CompletableFuture.failedFuture(
          new IllegalStateException("entry " + entry.getIndex() + " could not be applied", e));
    }
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    wiring.snapshots().applied(data.length);
    return CompletableFuture.completedFuture(Message.valueOf(encode(entry.getTerm())));
  }

  AppliedMembers members() {
    return members;
  }

  private void adopt(AppliedMembers next) {
    MemberState before = members.state();
    members = next;
    if (!next.state().equals(before)) {
      wiring.events().members(next.state());
    }
  }

  private ReplicatedMachine.View view() {
    AppliedMembers header = members;
    ReplicatedMachine.View state = machine.view();
    return out -> {
      header.writeHeader(out);
      state.writeTo(out);
    };
  }

  private static ByteString encode(long term) {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).putLong(term).flip();
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  static long decodeTerm(Message reply) {
    return reply.getContent().asReadOnlyByteBuffer().getLong();
  }

  /** Called on the submitting thread, under the log's lock, just before the entry is appended. */
  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    wiring.beforeAppend().run();
    return transaction;
  }

  /** Called on the log's thread, before its writes are synced and count as flushed. */
  @Override
  public CompletableFuture<Void> flush(long index) {
    try {
      wiring.directory().beforeLogForced();
      return CompletableFuture.completedFuture(null);
    } catch (IOException e) {
      wiring.fail().accept(e);
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Called on the apply thread. */
  @Override
  public long takeSnapshot() {
    return broken
        ? RaftLog.INVALID_LOG_INDEX
        : wiring.snapshots().poll(getLastAppliedTermIndex(), this::view);
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return wiring
        .snapshots()
        .newest()
        .map(snapshot ->
            new SingleFileSnapshotInfo(
                new FileInfo(snapshot.file(), snapshot.digest()),
                snapshot.term(),
                snapshot.index()))
        .orElse(null);
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return storage;
  }

  /**
   * Called on the apply thread. A new leader gets this call, with its exact term, just before it is
   * reported as ready.
   */
  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto next) {
    // A received snapshot's configuration is reported on another thread; its header follows.
    if (term != AppliedMembers.NO_TERM && !broken) {
      configurationTerm = term;
      adopt(members.afterConfiguration(index, next));
    }
  }

  /** Called on the apply thread. */
  @Override
  public void notifyLeaderReady() {
    if (!broken) {
      wiring.events().ready(configurationTerm);
    }
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    wiring.events().notLeading();
  }

  /** Called under the Ratis server lock, so the term cannot change during the call. */
  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    long term = currentTerm();
    if (self.getPeerId().equals(leader)) {
      wiring.events().leading(term);
    }
    wiring.events().leaderKnown(Optional.of(leader.toString()), term);
  }

  private long currentTerm() {
    try {
      return getServer().join().getDivision(getGroupId()).getInfo().getCurrentTerm();
    } catch (IOException e) {
      throw new IllegalStateException(
          "a leader change was reported before the node had a Raft group", e);
    }
  }

  /**
   * Called on the log's thread, and ends that thread. Otherwise Ratis would close the log while
   * entries are still being applied from it. The apply thread would then never end, and closing the
   * node would hang.
   */
  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    wiring.fail().accept(cause);
    // The failure has just been reported, so the JVM need not print it again.
    Thread.currentThread().setUncaughtExceptionHandler((_, _) -> {});
    throw new Error("the log cannot be written", cause);
  }

  /** Called when the apply thread ends, for any reason. */
  @Override
  public void close() {
    wiring.fail().accept(new IllegalStateException("the Raft node stopped unexpectedly"));
  }

  /** Exposes the snapshots to Ratis. Only {@link SnapshotWriter} deletes them. */
  private final class Storage implements StateMachineStorage {

    @Override
    public void init(RaftStorage files) {}

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
      return MachineAdapter.this.getLatestSnapshot();
    }

    @Override
    public void format() {}

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}
  }
}
