package dev.incumbent.coordinators.etcd;

import dev.incumbent.threads.internal.Daemon;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Warns while etcd keeps more revisions than a budget. If etcd has never compacted, and is also
 * almost full ({@link EtcdSpace}), it suspends this client's candidates, until a check shows that
 * one of these has ended. An etcd that compacts frees its revisions by itself, and may be full of
 * other clients' keys. This class never compacts, because other clients may need the history.
 *
 * <p>A client cannot see etcd's settings, but it can read its own key at an old revision, which
 * fails once that revision is compacted. Only a write starts a check, so a client that only reads
 * sends nothing. The revisions of all of etcd's clients count.
 *
 * <p>Threads: thread-safe, and never blocks.
 */
final class CompactionCheck {
  /**
   * Renewals of aged records fill about a fifth of the default quota with this many revisions. With
   * 100 elections, the warning comes before a third of it is used.
   */
  static final long BUDGET = 100_000;

  /**
   * An election writes once a second at the default TTL, and etcd keeps a little more than twice a
   * retention of up to an hour, or three times after a restart. These settings fit the budget even
   * then.
   */
  static final String ADVICE =
      "every etcd member with --auto-compaction-retention=1h for up to 8 elections, 5m for up to"
          + " 100, or 1m for up to 500";

  private static final Duration INTERVAL = Duration.ofMinutes(10);
  private static final Duration INTERVAL_AFTER_WARNING = Duration.ofHours(1);

  /** Many revisions make a check due sooner, but not sooner than this. */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(10);

  private static final int CHECKS_A_BUDGET = 20;
  private static final Duration MAX_FIRST_CHECK = Duration.ofSeconds(1);
  private static final Logger LOG = System.getLogger(CompactionCheck.class.getName());

  private final EtcdConnection connection;
  private final EtcdAddress address;
  private final ByteSequence key;
  private final long budget;
  private final LongSupplier nanoClock;

  // All are guarded by this object's monitor.
  private Consumer<Optional<String>> listener = _ -> {};
  private Optional<CompletableFuture<Boolean>> first = Optional.empty();
  private long checkedRevision;
  private long checkedNanos;
  private long dueNanos;
  private long nextWarningNanos;
  private boolean isSuspended;

  CompactionCheck(EtcdConnection connection, EtcdAddress address) {
    this(connection, address, BUDGET, System::nanoTime);
  }

  CompactionCheck(
      EtcdConnection connection, EtcdAddress address, long budget, LongSupplier nanoClock) {
    this.connection = connection;
    this.address = address;
    this.key = new EtcdLayout(address.prefix()).cluster();
    this.budget = budget;
    this.nanoClock = nanoClock;
    dueNanos = nanoClock.getAsLong();
    nextWarningNanos = dueNanos;
  }

  synchronized void onSuspension(Consumer<Optional<String>> changed) {
    listener = changed;
  }

  /**
   * Completes after the first check, so that a new process does not start work that it would have
   * to stop immediately.
   */
  synchronized CompletableFuture<Boolean> beforeWrite(long revision) {
    if (first.isEmpty()) {
      CompletableFuture<Boolean> checked = startIfDue(revision);
      first = Optional.of(checked);
      if (!checked.isDone()) {
        later(() -> checked.complete(false), MAX_FIRST_CHECK);
      }
    }
    return first.get();
  }

  /** Starts a check if one is due. A check that fails is not repeated before the next is due. */
  void afterWrite(long revision) {
    var _ = startIfDue(revision);
  }

  private synchronized CompletableFuture<Boolean> startIfDue(long revision) {
    long now = nanoClock.getAsLong();
    boolean hasGrown =
        revision - checkedRevision > budget / CHECKS_A_BUDGET
            && now - checkedNanos >= MIN_INTERVAL.toNanos();
    if (revision <= budget || isSuspended || (now - dueNanos < 0 && !hasGrown)) {
      return CompletableFuture.completedFuture(false);
    }
    checkedRevision = revision;
    checkedNanos = now;
    dueNanos = now + INTERVAL.toNanos();
    return check(revision);
  }

  /** The result tells whether the check succeeded. One that fails changes nothing. */
  private CompletableFuture<Boolean> check(long revision) {
    return CompletableFuture.completedFuture(revision)
        .thenCompose(this::exceedsBudget)
        .thenCompose(exceeds ->
            exceeds
                ? keeps(1).thenCompose(this::exceeded)
                : CompletableFuture.runAsync(this::resume, Runnable::run))
        .handle((_, failure) -> {
          if (failure != null) {
            LOG.log(Level.DEBUG, "cannot check etcd's compaction", failure);
          }
          return failure == null;
        });
  }

  private CompletableFuture<Boolean> exceedsBudget(long revision) {
    return revision <= budget ? CompletableFuture.completedFuture(false) : keeps(revision - budget);
  }

  private CompletableFuture<Boolean> keeps(long revision) {
    GetOption old = GetOption.builder().withRevision(revision).withCountOnly(true).build();
    // Not EtcdConnection.commit, which would reconnect after the usual reply, "compacted".
    return connection
        .client()
        .getKVClient()
        .txn()
        .Then(Op.get(key, old))
        .commit()
        .thenApply(_ -> true)
        .exceptionallyCompose(failure ->
            EtcdErrors.isAbsent(failure)
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<Void> exceeded(boolean hasNeverCompacted) {
    if (hasNeverCompacted) {
      return CompletableFuture.runAsync(
          () -> review(EtcdSpace.read(connection, address)),
          work -> Daemon.start("incumbent-etcd-space", work));
    }
    resume();
    warn(false);
    return CompletableFuture.completedFuture(null);
  }

  private synchronized void review(Optional<EtcdSpace> space) {
    if (space.filter(EtcdSpace::isAlmostFull).isPresent()) {
      suspend(space.get());
      return;
    }
    space.ifPresent(_ -> resume());
    warn(space.isPresent());
  }

  private synchronized void warn(boolean canSuspend) {
    if (checkedNanos - nextWarningNanos >= 0) {
      nextWarningNanos = checkedNanos + INTERVAL_AFTER_WARNING.toNanos();
      dueNanos = nextWarningNanos;
      LOG.log(
          Level.WARNING,
          "%s keeps more than %s uncompacted revisions, and each renewal adds one. %s Start %s."
              .formatted(
                  address,
                  budget,
                  canSuspend
                      ? "Elections stop at three quarters of its quota."
                      : "If they fill its quota, etcd rejects the writes of all its clients.",
                  ADVICE));
    }
  }

  private synchronized void suspend(EtcdSpace space) {
    if (isSuspended) {
      return;
    }
    isSuspended = true;
    String cause =
        ("%s uses %s of its quota of %s bytes, and has never compacted its more than %s revisions."
                + " Elections are suspended, because a full etcd rejects the writes of all its clients."
                + " Run 'etcdctl compact REVISION', and start %s")
            .formatted(address, space.usedBytes(), space.quotaBytes(), budget, ADVICE);
    LOG.log(Level.WARNING, cause);
    listener.accept(Optional.of(cause));
    recheckLater();
  }

  private synchronized void resume() {
    if (isSuspended) {
      isSuspended = false;
      LOG.log(Level.INFO, "{0} has compacted or has space again, so elections resume", address);
      listener.accept(Optional.empty());
    }
  }

  /** A suspended client writes nothing, so it needs a timer. */
  private synchronized void recheckLater() {
    if (isSuspended) {
      later(this::recheck, MIN_INTERVAL);
    }
  }

  private void recheck() {
    var _ =
        connection
            .commit(txn -> txn.Then(Op.get(key, GetOption.DEFAULT)))
            .thenCompose(response -> check(response.getHeader().getRevision()))
            .whenComplete((_, _) -> recheckLater());
  }

  private void later(Runnable work, Duration delay) {
    try {
      connection.later(work, delay);
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "the store has been closed", e);
    }
  }
}
