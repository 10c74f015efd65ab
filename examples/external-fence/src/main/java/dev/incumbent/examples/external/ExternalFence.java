package dev.incumbent.examples.external;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Fences the holders of another library's lock or election: once a claim has returned, nothing
 * commits under an earlier claim of that name through the fenced data source. The fence's row
 * issues the tokens, so there is no coordinator and no lease.
 *
 * <p>Create one object per name, and keep it. Thread-safe.
 *
 * <p>A holder that pauses after a true answer cannot displace a successor that has claimed,
 * provided that answers are current and the row is not rolled back. If the row is deleted or
 * restored, the next call claims again.
 *
 * <p>If calls are nested, both tokens are checked. The same name is reentrant.
 *
 * <p>With an outdated answer, a former holder can claim again, and the rightful holder's call
 * fails. Their writes still do not interleave. That happens if the question reads a local flag,
 * such as {@code hasLeadership()}. It also happens if a ShedLock holder pauses between its lock and
 * its claim, because ShedLock cannot be asked.
 *
 * <p>Each name keeps a row and memory, so use Incumbent's locks for a name per order or customer.
 * For code that asks {@code CurrentLeadership}, {@code requireValid()} always passes, and the stop
 * signal is never set.
 */
public final class ExternalFence {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final FencedDataSource database;
  private final TokenSpace space;
  private final Duration idleLimit;
  private final JdbcFence row;
  private final ThreadLocal<Holder> entered = new ThreadLocal<>();
  private volatile Holder shared;

  public ExternalFence(FencedDataSource database, String name) {
    this(database, name, Duration.ofMinutes(1));
  }

  /**
   * @param idleLimit how long PostgreSQL lets a transaction idle if a claim cannot end its session,
   *     as behind a pooler. A claim waits for twice as long
   */
  public ExternalFence(FencedDataSource database, String name, Duration idleLimit) {
    this.database = database;
    this.space = new TokenSpace("external", new ElectionName(name));
    this.idleLimit = idleLimit;
    JdbcFenceConfig.Builder config = JdbcFenceConfig.of(database, name, name);
    database.schema().ifPresent(config::schema);
    this.row = JdbcFence.of(config.build());
  }

  /**
   * Runs the work of a lock's holder with a new token, which shuts out every earlier call.
   *
   * @param stillHeld asks the lock's server, on this thread
   * @throws dev.incumbent.error.LeadershipLostException if the answer is false
   * @throws dev.incumbent.error.RejectedException if the caller is in a transaction
   */
  public <T> T asHolder(Callable<Boolean> stillHeld, Callable<T> work) throws Exception {
    if (entered.get() != null) {
      return entered.get().call(work);
    }
    requireNoTransaction();
    return claim(stillHeld).call(work);
  }

  /**
   * Like {@link #asHolder}, for an elected process, whose threads share one token until another
   * process claims.
   *
   * @param stillLeader asks the election's server, but only before a claim
   */
  public <T> T asLeader(Callable<Boolean> stillLeader, Callable<T> work) throws Exception {
    if (entered.get() != null) {
      return entered.get().call(work);
    }
    requireNoTransaction();
    Holder holder = shared;
    if (!isCurrent(holder)) {
      synchronized (this) {
        if (!isCurrent(shared)) {
          shared = claim(stillLeader);
        }
        holder = shared;
      }
    }
    return holder.call(work);
  }

  /**
   * Reads, asks and claims, in that order. The claim fails if another came after the read, so a
   * caller that pauses after a true answer cannot displace its successor.
   */
  private Holder claim(Callable<Boolean> question) throws Exception {
    long deadlineNanos = System.nanoTime() + 2 * idleLimit.toNanos();
    while (true) {
      long last = row.findRecord().map(FenceRecord::token).orElse(0L);
      if (!question.call()) {
        throw failure(FailureCode.LEADERSHIP_LOST, "is no longer held, so the work did not start");
      }
      FencingToken token = new FencingToken(last + 1);
      GrantId grant = new GrantId(RANDOM.nextLong(), RANDOM.nextLong());
      try {
        database.fence().claim(new Claim(space, token, grant, () -> until(deadlineNanos)));
        return new Holder(this, space, token, grant, idleLimit);
      } catch (StaleTokenException e) {
        // The other claimant may have been a late predecessor, so ask again until the deadline.
      }
    }
  }

  private static Duration until(long deadlineNanos) {
    return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
  }

  private boolean isCurrent(Holder holder) throws SQLException {
    return holder != null
        && row.findRecord().filter(it -> it.grant().equals(holder.grant.toString())).isPresent();
  }

  /** Such a transaction may have read before the claim, and JPA would flush it without a check. */
  private void requireNoTransaction() {
    // Hibernate may not have a connection yet. Without Spring, ask your own transaction manager.
    if (database.fence().isInTransaction()
        || TransactionSynchronizationManager.isActualTransactionActive()) {
      throw failure(
          FailureCode.REJECTED, "cannot be claimed inside a transaction. Begin it in the work.");
    }
  }

  private RuntimeException failure(FailureCode code, String problem) {
    return Failure.of(code, "'" + space.election() + "' " + problem).toException();
  }

  /** Has no deadline and is never asked to stop: only the next claim ends it. */
  private record Holder(
      ExternalFence fence, TokenSpace space, FencingToken token, GrantId grant, Duration remaining)
      implements Leadership, StopSignal {
    @Override
    public <T> T call(Callable<T> work) throws Exception {
      Holder before = fence.entered.get();
      fence.entered.set(this);
      try {
        return CurrentLeadership.call(this, work);
      } finally {
        fence.entered.set(before);
      }
    }

    @Override
    public ElectionName election() {
      return space.election();
    }

    @Override
    public CandidateName candidate() {
      return new CandidateName("external");
    }

    @Override
    public boolean inJeopardy() {
      return false;
    }

    @Override
    public void requireValid() {}

    @Override
    public StopSignal stopSignal() {
      return this;
    }

    @Override
    public Optional<Cause> cause() {
      return Optional.empty();
    }

    @Override
    public CompletionStage<Cause> asStage() {
      return new CompletableFuture<>();
    }

    @Override
    public void await() throws InterruptedException {
      Thread.sleep(Long.MAX_VALUE);
    }

    @Override
    public boolean await(Duration atMost) throws InterruptedException {
      TimeUnit.NANOSECONDS.sleep(TimeUnit.NANOSECONDS.convert(atMost));
      return false;
    }
  }
}
