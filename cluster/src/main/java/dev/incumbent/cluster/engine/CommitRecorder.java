package dev.incumbent.cluster.engine;

import dev.incumbent.cluster.engine.CommitFile.Progress;
import dev.incumbent.cluster.engine.rpc.PeerTransport;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps the {@link CommitFile} up to date: within {@value #PERIOD_MILLIS} ms of a change, and on
 * disk within {@value #SYNC_SECONDS} s.
 *
 * <p>Guarantees: it records only what is already durable, so no crash and no power loss makes an
 * intact directory look incomplete.
 *
 * <p>Threads: its own, so that no write of a client waits for it, even if the disk hangs.
 */
final class CommitRecorder {
  private static final System.Logger LOG = System.getLogger(CommitRecorder.class.getName());
  private static final long PERIOD_MILLIS = 100;
  private static final long SYNC_SECONDS = 5;
  private static final long LAST_RECORD_MILLIS = 500;

  private final GroupDirectory directory;
  private final CommitFile file;
  private final RaftServer.Division node;
  private final BooleanSupplier stopped;
  private final ScheduledExecutorService thread;
  private Progress written;
  private Progress synced = Progress.NONE;
  private long syncDueNanos = System.nanoTime();
  private boolean failing;
  private volatile boolean started;
  private volatile boolean closed;

  CommitRecorder(GroupDirectory directory, RaftServer.Division node, BooleanSupplier stopped)
      throws IOException {
    this.directory = directory;
    this.file = directory.commitFile();
    this.written = file.read();
    this.node = node;
    this.stopped = stopped;
    this.thread =
        Executors.newSingleThreadScheduledExecutor(
            EngineThreads.factory(node.getId().toString(), "commit-recorder"));
  }

  void start() {
    started = true;
    var _ = thread.scheduleWithFixedDelay(this::tick, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void tick() {
    if (!stopped.getAsBoolean()) {
      record(System.nanoTime() - syncDueNanos >= 0);
    }
  }

  private void record(boolean sync) {
    try {
      Progress now = progress();
      // A write that outlasts close() may have read a partly closed log.
      if (!closed && !now.equals(sync ? synced : written)) {
        directory.syncVoteAndSnapshot();
        file.write(now, sync);
        written = now;
        if (sync) {
          synced = now;
          syncDueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SYNC_SECONDS);
        }
        failing = false;
      }
    } catch (IOException | RuntimeException e) {
      LOG.log(
          failing ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
          "Cannot record the commit index in {0}: {1}",
          file.path(),
          e);
      failing = true;
    }
  }

  /**
   * While a new leader's entries replace others, the Ratis flush index is too high, and its commit
   * index can be too. The commit index is read before that check, because a replacement that starts
   * later keeps all committed entries.
   */
  private Progress progress() throws IOException {
    RaftLog log = node.getRaftLog();
    long committed = log.getLastCommittedIndex();
    long index =
        PeerTransport.isReplacingEntries(node.getRaftServer())
            ? written.index()
            : Math.min(committed, log.getFlushIndex());
    long term = node.getRaftStorage().getMetadataFile().getMetadata().getTerm();
    return new Progress(term, Math.max(index, written.index()));
  }

  /** Schedules a final write, before {@link #close}. Do not call it if the log has failed. */
  void recordLast() {
    if (started) {
      thread.execute(() -> record(true));
    }
  }

  /** Waits for the final write, unless the disk hangs. Call it before the log is closed. */
  void close() {
    thread.shutdown();
    var _ = EngineThreads.awaitUnlessInside(thread, LAST_RECORD_MILLIS);
    closed = true;
  }
}
