package dev.incumbent.cluster.engine.rpc;

import dev.incumbent.cluster.wire.FailureStreak;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Replicates a leader's log to one follower, with one batch in flight at a time and separate
 * heartbeats.
 *
 * <p>Entries that arrive while a batch is in flight form the next one, so a busy log is sent in
 * large batches and an idle one immediately. A follower that the majority does not need ({@link
 * FollowerProgress}) gets a batch every {@value #LINGER_MILLIS} ms. Heartbeats do not wait for the
 * follower's disk. Failed transfers back off, but heartbeats never do: the follower would start an
 * election.
 *
 * <p>Threads: the thread that appends an entry also sends it, and the thread that handles a reply
 * sends the next batch, provided that it is small enough not to block. Everything else runs on the
 * sender thread that Ratis starts. Replies are handled on the connection's thread.
 */
final class PeerLogAppender extends LogAppenderBase {

  private static final System.Logger LOG = System.getLogger(PeerLogAppender.class.getName());
  private static final long LINGER_MILLIS = 20;
  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(LINGER_MILLIS);

  /** How long a node that is being added may take to catch up. Ratis would wait forever. */
  private static final long STAGING_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** The number of bytes that an idle connection accepts without blocking. */
  static final int SMALL_BYTES = 32 << 10;

  /**
   * Wakes the sender thread. A permit means that something may have changed since it last checked.
   */
  private final Semaphore wake = new Semaphore(0);

  /**
   * Guards the follower's next index and changes to the in-flight state. A thread that holds the
   * Ratis server lock must never wait for it.
   */
  private final ReentrantLock lock = new ReentrantLock();

  private final FollowerProgress followers;
  private final long createdNanos = System.nanoTime();
  private final FollowerBackoff backoff = new FollowerBackoff();
  private final FailureStreak transfers;

  /** Whether a heartbeat has failed since the follower's last reply. */
  private volatile boolean unreachable;

  /** The snapshot transfer in progress. Confined to the sender thread. */
  private Optional<SnapshotSender> installation = Optional.empty();

  private volatile long lastCallId;
  private volatile boolean entriesInFlight;
  private volatile long entriesSentNanos;

  /** Whether the sender is accumulating entries, and will check for them without being woken. */
  private volatile boolean lingering;

  PeerLogAppender(
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower,
      FollowerProgress followers) {
    super(server, state, follower);
    this.followers = followers;
    this.transfers = new FailureStreak("sending data to " + follower.getPeer().getAddress());
  }

  /**
   * Sends, or wakes the sender, but only if there is work that can be done now. Ratis calls this
   * for many other events, and the reply to a batch in flight triggers the next batch anyway.
   */
  @Override
  public void notifyLogAppender() {
    if (getHeartbeatWaitTimeMs() <= 0) {
      wake.release();
    } else if (hasAppendEntries() && !entriesInFlight) {
      boolean taken =
          followers.canDoWithout(getFollowerId().toString()) ? lingering : trySendDirectly();
      if (!taken) {
        wake.release();
      }
    }
  }

  /** Returns whether the follower replies and has all committed entries. */
  private boolean keepsUp() {
    return !unreachable
        && backoff.isOver()
        && !getLeaderState().isFollowerBootstrapping(getFollower())
        && !(entriesInFlight && System.nanoTime() - entriesSentNanos > LINGER_NANOS)
        && getFollower().getMatchIndex() >= getRaftLog().getLastCommittedIndex();
  }

  @Override
  public long getCallId() {
    return lastCallId;
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }

  @Override
  public boolean hasPendingDataRequests() {
    return entriesInFlight;
  }

  @Override
  public void run() throws InterruptedException, IOException {
    BooleanSupplier keepsUp = this::keepsUp;
    followers.add(getFollowerId().toString(), keepsUp);
    try {
      sendUntilStopped();
    } finally {
      followers.remove(getFollowerId().toString(), keepsUp);
    }
  }

  private void sendUntilStopped() throws InterruptedException, IOException {
    while (isRunning()) {
      wake.drainPermits();
      long pauseMillis = backoff.millisLeft();
      if (pauseMillis <= 0) {
        sendEntries();
      }
      if (getHeartbeatWaitTimeMs() <= 0) {
        send(newRequest(true, Integer.MAX_VALUE));
      }
      long waitMillis = getHeartbeatWaitTimeMs();
      if (pauseMillis > 0) {
        waitMillis = Math.min(waitMillis, pauseMillis);
      } else if (lingering) {
        waitMillis = Math.min(waitMillis, LINGER_MILLIS);
      } else if (isJoint()) {
        waitMillis = 1; // Ratis does not report the flush that entries may wait for.
      }
      getLeaderState().checkHealth(getFollower());
      var _ = wake.tryAcquire(Math.max(waitMillis, 1), TimeUnit.MILLISECONDS);
    }
  }

  private void sendEntries() throws IOException {
    boolean hasLingered = lingering;
    // From here on, a thread with entries to send wakes this one.
    lingering = false;
    if (entriesInFlight) {
      return;
    }
    SnapshotInfo snapshot = shouldInstallSnapshot();
    if (snapshot != null) {
      install(snapshot);
      return;
    }
    installation = Optional.empty();
    if (hasAppendEntries()) {
      lingering = followers.canDoWithout(getFollowerId().toString());
      if (hasLingered || !lingering) {
        send(newRequest(false, Integer.MAX_VALUE));
      }
    }
  }

  /** Sends entries on the calling thread, unless that could block. Returns whether it did. */
  private boolean trySendDirectly() {
    // Avoid a deadlock: a sender may need the Ratis server lock while it holds this appender's.
    if (!backoff.isOver() || Thread.holdsLock(getServer()) || !isRunning() || !lock.tryLock()) {
      return false;
    }
    try {
      @Nullable AppendEntriesRequestProto request;
      try {
        request = shouldInstallSnapshot() == null ? newRequest(false, SMALL_BYTES) : null;
      } finally {
        lock.unlock();
      }
      send(request);
      return request != null;
    } catch (IOException | RuntimeException e) {
      // The leadership may just have ended.
      LOG.log(System.Logger.Level.DEBUG, "{0}: cannot send immediately: {1}", this, e);
      return false;
    }
  }

  /** Returns null if there is nothing to send, or the request would exceed {@code maxBytes}. */
  private @Nullable AppendEntriesRequestProto newRequest(boolean heartbeat, int maxBytes)
      throws IOException {
    lock.lock();
    try {
      if (entriesInFlight && !heartbeat) {
        return null;
      }
      long call = lastCallId + 1;
      AppendEntriesRequestProto request = flushedIfJoint(newAppendEntriesRequest(call, heartbeat));
      if (request == null || request.getSerializedSize() > maxBytes) {
        return null;
      }
      lastCallId = call;
      if (request.getEntriesCount() > 0) {
        entriesSentNanos = System.nanoTime();
        entriesInFlight = true;
      }
      return request;
    } finally {
      lock.unlock();
    }
  }

  /**
   * In a joint configuration only entries on the leader's disk are sent. After a power loss, a node
   * that is being added or removed could otherwise have the longest log. It cannot campaign, and
   * would deny the others a vote that they may need.
   */
  private @Nullable AppendEntriesRequestProto flushedIfJoint(
      @Nullable AppendEntriesRequestProto request) {
    if (request == null
        || request.getEntriesCount() == 0
        || !(isJoint() || hasJointEntry(request))) {
      return request;
    }
    long flushed = getRaftLog().getFlushIndex();
    List<LogEntryProto> entries =
        request.getEntriesList().stream().takeWhile(entry -> entry.getIndex() <= flushed).toList();
    return entries.isEmpty()
        ? null
        : request.toBuilder().clearEntries().addAllEntries(entries).build();
  }

  private boolean isJoint() {
    return !getServer().getRaftConf().getPreviousPeers().isEmpty();
  }

  /** The entry is in the log a moment before Ratis uses it. */
  private static boolean hasJointEntry(AppendEntriesRequestProto request) {
    for (LogEntryProto entry : request.getEntriesList()) {
      if (entry.getConfigurationEntry().getOldPeersCount() > 0) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the follower is catching up in order to become a voter. */
  private boolean isStaged() {
    return getLeaderState().isFollowerBootstrapping(getFollower())
        && getServer().getRaftConf().getPeer(getFollowerId()) == null;
  }

  /** Under load, Ratis checks for a staging timeout only after this call. */
  private void reviewStaging() {
    if (isStaged()) {
      getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }
  }

  private void send(@Nullable AppendEntriesRequestProto request) {
    if (request == null) {
      return;
    }
    boolean heartbeat = request.getEntriesCount() == 0;
    if (heartbeat) {
      resetHeartbeatTrigger();
    }
    Timestamp sent = Timestamp.currentTime();
    getFollower().updateLastRpcSendTime(heartbeat);
    var _ =
        rpc()
            .append(request)
            .whenComplete((reply, error) -> {
              if (error == null) {
                answered(request, sent, reply);
              } else {
                failed(heartbeat, error);
              }
            })
            .exceptionally(this::untaken);
  }

  /** Logs an exception from handling a reply. Connection failures have already been logged. */
  private @Nullable AppendEntriesReplyProto untaken(Throwable why) {
    if (!(why.getCause() instanceof IOException || why.getCause() instanceof TimeoutException)) {
      LOG.log(System.Logger.Level.WARNING, this + ": cannot process a reply", why);
    }
    return null;
  }

  private void answered(
      AppendEntriesRequestProto request, Timestamp sent, AppendEntriesReplyProto reply) {
    FollowerInfo follower = getFollower();
    follower.updateLastRespondedAppendEntriesSendTime(sent);
    if (!isStaged() || System.nanoTime() - createdNanos < STAGING_NANOS) {
      follower.updateLastRpcResponseTime();
    }
    boolean further;
    lock.lock();
    try {
      further = takeIn(request, reply);
    } finally {
      lock.unlock();
    }
    // A heartbeat's reply says nothing about transfers, unless the follower has just returned.
    if (unreachable || further || request.getEntriesCount() > 0) {
      unreachable = false;
      backoff.reset();
    }
    if (further) {
      transfers.succeeded();
    }
    if (reply.getResult() == AppendResult.NOT_LEADER) {
      onFollowerTerm(reply.getTerm());
    }
    if (reply.getResult() == AppendResult.SUCCESS) {
      getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
    }
    if (further) {
      getLeaderState().onFollowerSuccessAppendEntries(follower);
    } else {
      reviewStaging();
    }
    getLeaderState().onAppendEntriesReply(this, reply);
    notifyLogAppender();
  }

  /** Updates the follower's indexes from a reply. Returns whether its match index advanced. */
  private boolean takeIn(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    FollowerInfo follower = getFollower();
    boolean heartbeat = request.getEntriesCount() == 0;
    if (!heartbeat) {
      entriesInFlight = false;
    }
    if (reply.getResult() == AppendResult.SUCCESS
        && follower.updateMatchIndex(reply.getMatchIndex())) {
      follower.updateNextIndex(reply.getMatchIndex() + 1);
      return true;
    }
    // The follower has whatever it has committed, even if an append or snapshot reply was lost.
    long committed = Math.min(reply.getFollowerCommit(), getRaftLog().getLastCommittedIndex());
    if (!entriesInFlight && follower.updateMatchIndex(committed)) {
      follower.updateNextIndex(committed + 1);
      return true;
    }
    // While entries are in flight, their reply determines the next index, not a heartbeat's.
    if (reply.getResult() == AppendResult.INCONSISTENCY && !entriesInFlight) {
      long first = heartbeat ? RaftLog.INVALID_LOG_INDEX : request.getEntries(0).getIndex();
      follower.setNextIndex(getNextIndexForInconsistency(first, reply.getNextIndex()));
    }
    return false;
  }

  private void failed(boolean heartbeat, Throwable why) {
    if (heartbeat) {
      unreachable = true;
    } else {
      transferFailed(why, FollowerBackoff.ENTRY_DOUBLINGS);
      entriesInFlight = false;
    }
    reviewStaging();
    wake.release();
  }

  private void transferFailed(Throwable why, int maxDoublings) {
    backoff.failed(maxDoublings);
    if (!unreachable) { // Otherwise PeerLines logs it.
      transfers.failed(why);
    }
  }

  /** Continues the snapshot transfer. After a failure, the next call restarts it. */
  private void install(SnapshotInfo snapshot) throws InterruptedIOException {
    Optional<SnapshotSender> begun = installation;
    installation = Optional.empty();
    try {
      SnapshotSender sender = begun.orElseGet(() -> new SnapshotSender(this, rpc(), snapshot));
      if (sender.proceed(wake::release)) {
        installation = Optional.of(sender);
      } else {
        backoff.reset();
        transfers.succeeded();
        wake.release();
      }
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      transferFailed(e, FollowerBackoff.SNAPSHOT_DOUBLINGS);
      wake.release();
    }
  }

  private PeerRpc rpc() {
    return (PeerRpc) getServerRpc();
  }

  /**
   * Exponential backoff for failed transfers: up to 0.64 s for entries, which a quorum may be
   * waiting for, and 5 s for a snapshot, which starts again from its first chunk.
   *
   * <p>Threads: thread-safe.
   */
  private static final class FollowerBackoff {
    private static final long FIRST_MILLIS = 10;
    static final int ENTRY_DOUBLINGS = 6;
    static final int SNAPSHOT_DOUBLINGS = 9;

    private int failures;
    private long endsNanos;

    synchronized void failed(int maxDoublings) {
      long millis = FIRST_MILLIS << Math.min(failures, maxDoublings);
      endsNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
      failures++;
    }

    synchronized void reset() {
      failures = 0;
    }

    /** Returns whether no transfer has failed since the last reset. */
    synchronized boolean isOver() {
      return failures == 0;
    }

    /** Returns the time until the next attempt; zero or less if it is due. */
    synchronized long millisLeft() {
      return failures == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(endsNanos - System.nanoTime());
    }
  }
}
