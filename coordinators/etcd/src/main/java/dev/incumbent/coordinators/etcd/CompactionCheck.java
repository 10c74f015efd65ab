package dev.incumbent.coordinators.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Warns while etcd keeps more revisions than a budget, before they fill its quota. It never
 * compacts, because other clients may need the history.
 *
 * <p>A client cannot see etcd's settings, but it can read its own key at an old revision, which
 * fails once that revision is compacted. Only a write starts a check, so there is no timer, and a
 * client that only reads sends nothing. The revisions of all of etcd's clients count.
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
  private static final Logger LOG = System.getLogger(CompactionCheck.class.getName());

  private final EtcdConnection connection;
  private final ByteSequence key;
  private final String label;
  private final long budget;
  private final LongSupplier nanoClock;
  private final AtomicLong dueNanos;

  CompactionCheck(EtcdConnection connection, EtcdAddress address) {
    this(connection, address, BUDGET, System::nanoTime);
  }

  CompactionCheck(
      EtcdConnection connection, EtcdAddress address, long budget, LongSupplier nanoClock) {
    this.connection = connection;
    this.key = new EtcdLayout(address.prefix()).cluster();
    this.label = address.label();
    this.budget = budget;
    this.nanoClock = nanoClock;
    this.dueNanos = new AtomicLong(nanoClock.getAsLong());
  }

  /** Starts a check if one is due. A check that fails is not repeated before the next is due. */
  void afterWrite(long revision) {
    long now = nanoClock.getAsLong();
    long due = dueNanos.get();
    if (revision <= budget
        || now - due < 0
        || !dueNanos.compareAndSet(due, now + INTERVAL.toNanos())) {
      return;
    }
    GetOption old = GetOption.builder().withRevision(revision - budget).withCountOnly(true).build();
    try {
      // Not EtcdConnection.commit, which would reconnect after the usual reply, "compacted".
      var read = connection.client().getKVClient().txn().Then(Op.get(key, old)).commit();
      var unused = read.thenRun(() -> warn(now));
    } catch (RuntimeException e) {
      // The store has been closed, which must not fail the write.
      LOG.log(Level.DEBUG, "cannot check etcd's compaction", e);
    }
  }

  private void warn(long checkedNanos) {
    dueNanos.set(checkedNanos + INTERVAL_AFTER_WARNING.toNanos());
    LOG.log(
        Level.WARNING,
        ("%s keeps more than %s uncompacted revisions, and each renewal adds one. If they fill its"
                + " quota, etcd rejects the writes of all its clients. Start %s. To write less,"
                + " use ClientConfig.withSharedRenewals(), incumbent.shared-renewals=true or"
                + " --shared-renewals.")
            .formatted(label, budget, ADVICE));
  }
}
