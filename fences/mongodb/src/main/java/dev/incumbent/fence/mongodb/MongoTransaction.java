package dev.incumbent.fence.mongodb;

import static com.mongodb.MongoException.TRANSIENT_TRANSACTION_ERROR_LABEL;
import static com.mongodb.MongoException.UNKNOWN_TRANSACTION_COMMIT_RESULT_LABEL;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.TransactionOptions;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import dev.incumbent.coordinators.mongodb.MongoConnection;
import dev.incumbent.error.Failure;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fence.mongodb.SessionSlots.Slot;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.spi.internal.Causes;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link MongoFence#transaction}. The driver's {@code withTransaction} is not used,
 * because it retries for 120 s and does not report whether a failed commit may have been applied.
 */
final class MongoTransaction<T> {

  private static final int MAX_DOUBLINGS = 6;

  /** The server's default limit for a transaction. The lease is none, because it is renewed. */
  private static final long COMMIT_MILLIS = 60_000;

  /** The innermost transaction whose work the thread is running. */
  private static final ThreadLocal<@Nullable MongoTransaction<?>> OPEN = new ThreadLocal<>();

  private final FenceDocuments documents;
  private final MongoClient client;
  private final SessionSlots slots;
  private final WriterIdentity writer;
  private final Duration timeout;
  private final Function<ClientSession, T> work;
  private final @Nullable MongoTransaction<?> outer = OPEN.get();

  // Both belong to the current attempt, and are valid while its work runs.
  private @Nullable Slot running;
  private @Nullable Throwable nestedFailure;

  /**
   * @param timeout limits the retries, and each request outside the transaction
   */
  MongoTransaction(
      FenceDocuments documents,
      SessionSlots slots,
      WriterIdentity writer,
      Duration timeout,
      Function<ClientSession, T> work) {
    this.documents = documents;
    try {
      this.client = documents.client();
    } catch (MongoException e) {
      throw documents.notApplied("checked", e);
    }
    this.slots = slots;
    this.writer = writer;
    this.timeout = timeout;
    this.work = work;
  }

  /** Returns the transaction on this client whose work the calling thread is running. */
  static Optional<MongoTransaction<?>> findOpen(MongoClient client) {
    for (MongoTransaction<?> open = OPEN.get(); open != null; open = open.outer) {
      if (open.client.equals(client)) {
        return Optional.of(open);
      }
    }
    return Optional.empty();
  }

  static boolean isAnyOpen() {
    return OPEN.get() != null;
  }

  ClientSession session() {
    return Objects.requireNonNull(running).session();
  }

  T run() {
    Optional<MongoTransaction<?>> open = findOpen(client);
    return open.isPresent() ? join(open.get()) : runWithRetries();
  }

  private T join(MongoTransaction<?> open) {
    if (!open.documents.where().equals(documents.where())
        || !open.writer.grant().equals(writer.grant())) {
      throw new IllegalStateException(
          ("a transaction of %s was started inside one of another fence or leadership, whose"
                  + " rollback would not undo it. Run one after the other")
              .formatted(documents.where()));
    }
    try {
      return work.apply(open.session());
    } catch (Throwable e) {
      open.nestedFailure = e;
      throw e;
    }
  }

  private T runWithRetries() {
    long firstFailureNanos = 0;
    for (int failures = 0; ; failures++) {
      try {
        return attempt();
      } catch (RuntimeException e) {
        if (findDriverError(e).isEmpty()) {
          throw e;
        }
        if (failures == 0) {
          firstFailureNanos = System.nanoTime();
        }
        if (!isTransient(e)
            || System.nanoTime() - firstFailureNanos > timeout.toNanos()
            || Thread.currentThread().isInterrupted()) {
          throw e instanceof UnavailableException ? e : explain(e);
        }
      }
      long backoffMillis = 2L << Math.min(failures, MAX_DOUBLINGS);
      LockSupport.parkNanos(
          ThreadLocalRandom.current().nextLong(MILLISECONDS.toNanos(backoffMillis)));
    }
  }

  private static boolean isTransient(RuntimeException e) {
    return findDriverError(e)
        .filter(it -> it.hasErrorLabel(TRANSIENT_TRANSACTION_ERROR_LABEL))
        .isPresent();
  }

  /**
   * Looks through the causes, because libraries such as Spring Data wrap the driver's exceptions. A
   * rejection or an unknown outcome is final, whatever its cause.
   */
  private static Optional<MongoException> findDriverError(RuntimeException e) {
    return Causes.chain(e).stream()
        .takeWhile(it -> it instanceof UnavailableException || !(it instanceof IncumbentException))
        .filter(MongoException.class::isInstance)
        .map(MongoException.class::cast)
        .findFirst();
  }

  private T attempt() {
    Slot slot = slots.takeIdle(writer.grant()).orElseGet(this::openSlot);
    ClientSession session = slot.session();
    try {
      begin(session);
      T result = runWork(slot);
      requireLease();
      commit(session);
      return result;
    } finally {
      abort(session);
      slots.giveBack(slot);
    }
  }

  private T runWork(Slot slot) {
    long number = slot.server().getTransactionNumber();
    running = slot;
    nestedFailure = null;
    OPEN.set(this);
    T result;
    try {
      result = work.apply(slot.session());
    } catch (RuntimeException e) {
      requireStillOpen(slot, number, e);
      throw e;
    } finally {
      if (outer == null) {
        OPEN.remove();
      } else {
        OPEN.set(outer);
      }
    }
    requireStillOpen(slot, number, null);
    if (nestedFailure != null) {
      throw new IllegalStateException(
          "the transaction was rolled back, because a nested one failed and cannot be undone alone."
              + " Let its exception propagate",
          nestedFailure);
    }
    return result;
  }

  private void requireStillOpen(Slot slot, long number, @Nullable Exception thrown) {
    if (!slot.session().hasActiveTransaction() || slot.server().getTransactionNumber() != number) {
      throw documents.unknown(
          "the work ended the transaction itself, so its writes may have been committed, and later"
              + " ones were not fenced. Return or throw instead",
          thrown);
    }
  }

  /** Checks first, so that a rejected writer leaves no document. */
  private Slot openSlot() {
    try {
      check(documents.findHead(requestMillis()));
      return slots.open(writer);
    } catch (MongoException e) {
      throw documents.notApplied("checked", e);
    }
  }

  /** Starts a transaction that has passed the check, and that conflicts with any later claim. */
  private void begin(ClientSession session) {
    try {
      while (true) {
        requireLease();
        session.startTransaction(options());
        check(documents.findHead(session));
        if (documents.lockSlot(session)) {
          return;
        }
        abort(session);
        documents.putSlot(session, writer.token().value(), requestMillis());
      }
    } catch (MongoException e) {
      abort(session);
      RuntimeException failure = documents.notApplied("checked", e);
      throw isTransient(e) ? failure : explain(failure);
    }
  }

  /** With a timeout here, the driver would ignore the application's maxTime and socket timeout. */
  private TransactionOptions options() {
    return TransactionOptions.builder()
        .readPreference(ReadPreference.primary())
        .readConcern(ReadConcern.SNAPSHOT)
        .writeConcern(MongoConnection.DURABLE)
        .maxCommitTime(client.getTimeout(MILLISECONDS) == null ? COMMIT_MILLIS : null, MILLISECONDS)
        .build();
  }

  private void check(Optional<FenceState> head) {
    Optional<Failure> rejection = head.orElseThrow(documents::missing).findRejection(writer);
    if (rejection.isPresent()) {
      throw writer.rejected(rejection.get());
    }
  }

  /** The driver repeats a commit whose reply was lost, and the server applies it once. */
  private void commit(ClientSession session) {
    try {
      session.commitTransaction();
    } catch (MongoException e) {
      boolean aborted =
          e instanceof MongoCommandException
              && e.hasErrorLabel(TRANSIENT_TRANSACTION_ERROR_LABEL)
              && !e.hasErrorLabel(UNKNOWN_TRANSACTION_COMMIT_RESULT_LABEL);
      throw aborted
          ? e
          : documents.unknown(
              "the commit was not confirmed (%s). Read the data to find out whether it was applied"
                  .formatted(documents.describe(e)),
              e);
    }
  }

  /** The driver ignores a failure. The session's next transaction, or a claim, then aborts it. */
  private static void abort(ClientSession session) {
    if (session.hasActiveTransaction()) {
      session.abortTransaction();
    }
  }

  /** Returns the fence's rejection if a claim or the end of the lease explains the failure. */
  private RuntimeException explain(RuntimeException failure) {
    try {
      check(documents.findHead(requestMillis()));
    } catch (IncumbentException rejection) {
      rejection.addSuppressed(failure);
      return rejection;
    } catch (MongoException e) {
      failure.addSuppressed(e);
    }
    return failure;
  }

  private long requestMillis() {
    requireLease();
    return timeout.toMillis();
  }

  private void requireLease() {
    var _ = writer.requireMillisLeft("the fenced transaction was not committed");
  }
}
