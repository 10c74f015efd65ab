package dev.incumbent.cluster.engine;

import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Decides when a snapshot is due, and writes one at a time in the background.
 *
 * <p>Ratis polls on its apply thread, and deletes the log up to the returned index. That index is
 * therefore always that of a snapshot which is complete and on disk.
 *
 * <p>After a failed write the log keeps growing. Each failure is reported, and the next attempt
 * follows after a tenth of the usual number of entries or bytes.
 *
 * <p>Threads: call {@link #poll} and {@link #applied} on the apply thread, and the rest on any
 * thread.
 */
final class SnapshotWriter {

  private static final System.Logger LOG = System.getLogger(SnapshotWriter.class.getName());
  private static final int KEPT = 2;

  private final ExecutorService writer;
  private final EngineEvents events;
  private final long everyEntries;
  private final long everyBytes;

  private Optional<SnapshotFiles> files = Optional.empty();
  private Optional<SnapshotFiles.Snapshot> newest = Optional.empty();
  private List<CompletableFuture<Long>> requested = new ArrayList<>();
  private boolean writing;
  private long dueIndex;

  /** The bytes that can be applied before the next snapshot is due. */
  private long bytesLeft;

  /** Whether any entry was applied since the last snapshot was started. */
  private boolean appliedSince;

  private long unreported = RaftLog.INVALID_LOG_INDEX;
  private int generation;

  SnapshotWriter(String nodeId, EngineLimits limits, EngineEvents events) {
    this.writer = Daemon.pool(1, EngineThreads.factory(nodeId, "snapshot"));
    this.everyEntries = limits.snapshotEveryEntries();
    this.everyBytes = limits.snapshotEveryBytes();
    this.events = events;
  }

  /** Switches to the directory's newest complete snapshot, and abandons a write in progress. */
  synchronized Optional<SnapshotFiles.Snapshot> open(SnapshotFiles opened) throws IOException {
    generation++;
    files = Optional.of(opened);
    newest = opened.newest();
    dueIndex = newestIndex() + everyEntries;
    bytesLeft = bytesBetween();
    unreported = RaftLog.INVALID_LOG_INDEX;
    return newest;
  }

  /** Ignores the result of a write in progress, because its directory is about to be replaced. */
  synchronized void abandonWrite() {
    generation++;
  }

  synchronized Optional<SnapshotFiles.Snapshot> newest() {
    return newest;
  }

  synchronized CompletableFuture<Long> request() {
    CompletableFuture<Long> future = new CompletableFuture<>();
    requested.add(future);
    return future;
  }

  /** Counts an applied entry of the given size. */
  synchronized void applied(int bytes) {
    bytesLeft -= bytes;
    appliedSince = true;
  }

  /** At least the last snapshot's size, so that snapshots write no more bytes than the log does. */
  private long bytesBetween() {
    return Math.max(everyBytes, newest.map(SnapshotFiles.Snapshot::bytes).orElse(0L));
  }

  /** Completes the pending requests if the newest snapshot already covers the index. */
  synchronized void answerIfNothingNew(long index) {
    if (newest.isPresent() && newestIndex() >= index && index >= 0) {
      requested.forEach(future -> future.complete(index));
      requested = new ArrayList<>();
    }
  }

  /**
   * Starts a snapshot if one is due or requested.
   *
   * @param applied the last entry that the view will contain
   * @return the index of a snapshot completed since the last call, or an invalid index
   */
  synchronized long poll(TermIndex applied, Supplier<ReplicatedMachine.View> view) {
    boolean wanted = !requested.isEmpty() || applied.getIndex() >= dueIndex || bytesLeft <= 0;
    if (wanted && !writing && applied.getIndex() > newestIndex()) {
      begin(applied, view.get());
    }
    long reported = unreported;
    unreported = RaftLog.INVALID_LOG_INDEX;
    return reported;
  }

  /**
   * Returns whether {@link #poll} must be called, to start a snapshot or to report a finished one
   * so that the log before it is deleted. Ratis itself polls only after the configured number of
   * entries, and never while no new entry is applied.
   */
  synchronized boolean isPollDue() {
    boolean isReported = unreported == RaftLog.INVALID_LOG_INDEX;
    return !writing && (!requested.isEmpty() || (appliedSince && (bytesLeft <= 0 || !isReported)));
  }

  synchronized long newestIndex() {
    return newest.map(SnapshotFiles.Snapshot::index).orElse(RaftLog.INVALID_LOG_INDEX);
  }

  void close(long boundMillis) {
    writer.shutdown();
    if (!EngineThreads.awaitUnlessInside(writer, boundMillis)) {
      writer.shutdownNow();
    }
    fail(takeRequested(), new IOException("the engine was closed"));
  }

  private void begin(TermIndex applied, ReplicatedMachine.View view) {
    List<CompletableFuture<Long>> waiting = requested;
    requested = new ArrayList<>();
    writing = true;
    appliedSince = false;
    bytesLeft = bytesBetween();
    Task task = new Task(applied, view, waiting, files.orElseThrow(), generation);
    try {
      writer.execute(() -> write(task));
    } catch (RejectedExecutionException e) {
      writing = false;
      fail(waiting, new IOException("the engine was closed", e));
    }
  }

  private record Task(
      TermIndex at,
      ReplicatedMachine.View view,
      List<CompletableFuture<Long>> waiting,
      SnapshotFiles files,
      int generation) {}

  private void write(Task task) {
    try {
      SnapshotFiles.Snapshot written =
          task.files().write(task.at().getTerm(), task.at().getIndex(), task.view());
      completed(task, written);
      task.waiting().forEach(future -> future.complete(written.index()));
      task.files().deleteAllButNewest(KEPT);
    } catch (IOException | RuntimeException | Error e) {
      if (!isAbandoned(task)) {
        LOG.log(
            System.Logger.Level.DEBUG,
            "Cannot write a snapshot at index " + task.at().getIndex(),
            e);
        events.snapshotFailed(e);
      }
      failed(task);
      fail(task.waiting(), e);
    }
  }

  private synchronized void completed(Task task, SnapshotFiles.Snapshot written) {
    writing = false;
    if (task.generation() == generation && written.index() > newestIndex()) {
      newest = Optional.of(written);
      unreported = written.index();
      dueIndex = written.index() + everyEntries;
    }
  }

  private synchronized void failed(Task task) {
    writing = false;
    dueIndex = Math.max(dueIndex, task.at().getIndex() + Math.max(1, everyEntries / 10));
    bytesLeft = Math.min(bytesLeft, Math.max(1, everyBytes / 10));
  }

  private synchronized boolean isAbandoned(Task task) {
    return task.generation() != generation;
  }

  private synchronized List<CompletableFuture<Long>> takeRequested() {
    List<CompletableFuture<Long>> taken = requested;
    requested = new ArrayList<>();
    return taken;
  }

  private static void fail(List<CompletableFuture<Long>> futures, Throwable why) {
    futures.forEach(future -> future.completeExceptionally(why));
  }
}
