package dev.incumbent.fence.jdbc.internal.claims;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.claims.FenceChange.RowDecision;
import dev.incumbent.fence.jdbc.internal.connections.HelperThreads;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One claim or move, seen from the caller. It waits no longer than the time that remained when it
 * started, and terminates the sessions that hold the row if the row is not released soon.
 *
 * <p>Threads: confined to the caller. It never interrupts the threads that it uses, because an
 * interrupt closes the files of an embedded H2 database.
 */
public final class ChangeRun {
  static final String REFUSED_CLAIMS = "claims.stale.refused";

  private static final Logger LOG = System.getLogger(ChangeRun.class.getName());

  /** How long a transaction that holds the row gets to finish before it is terminated. */
  private static final long PATIENCE_MILLIS = 20;

  /** How long a claim keeps its turn after it has tried to end the holder. */
  private static final long TURN_MILLIS = 500;

  private static final long CANCEL_MILLIS = 1_000;

  private final JdbcFenceConfig config;
  private final ExecutorService threads;
  private final FenceChange change;
  private final ChangeAttempt attempt;
  private final HolderEviction eviction;

  public ChangeRun(JdbcFenceConfig config, FenceDatabase database, FenceChange change) {
    this.config = config;
    this.threads = database.threads();
    this.change = change;
    this.attempt = new ChangeAttempt(config, database, change);
    this.eviction = new HolderEviction(config, database, change, attempt);
  }

  public void run() throws InterruptedException {
    Duration budget = change.remaining();
    change.requireTime(budget);
    FutureTask<RowDecision> changing = new FutureTask<>(attempt);
    if (!HelperThreads.tryExecute(threads, changing)) {
      throw failure(
              FailureCode.UNAVAILABLE,
              "could not be " + change.verb() + ", because no thread could be started")
          .toException();
    }
    try {
      await(changing, System.nanoTime() + budget.toNanos());
    } catch (ExecutionException e) {
      throw refusal(e);
    } catch (InterruptedException e) {
      inBackground(() -> abandon(changing));
      throw e;
    } finally {
      eviction.stop();
    }
  }

  private void await(Future<RowDecision> changing, long giveUpNanos)
      throws InterruptedException, ExecutionException {
    boolean evicting = !change.endsHolders();
    long blockedMillis = 0;
    while (isTimeLeft(giveUpNanos)) {
      try {
        changing.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException _) {
        if (!evicting) {
          evicting = HelperThreads.tryExecute(threads, eviction);
        }
        blockedMillis += eviction.isFailing() ? PATIENCE_MILLIS : 0;
        if (blockedMillis >= TURN_MILLIS && attempt.turn().forfeitIfWanted()) {
          eviction.stop();
          inBackground(attempt::endWait);
        }
      }
    }
    giveUp(changing);
  }

  private boolean isTimeLeft(long giveUpNanos) {
    return giveUpNanos - System.nanoTime() > 0 && change.remaining().toMillis() >= 1;
  }

  /** Cancels the change, and throws unless it succeeded at the last moment. */
  private void giveUp(Future<RowDecision> changing)
      throws InterruptedException, ExecutionException {
    inBackground(() -> abandon(changing));
    try {
      changing.get(CANCEL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      // In some drivers, an abort waits for the blocked thread.
      inBackground(attempt::abort);
      throw outOfTime("no response");
    }
  }

  private void inBackground(Runnable ending) {
    if (!HelperThreads.tryExecute(threads, ending)) {
      attempt.abort();
    }
  }

  /** Runs on a separate thread, because even a cancellation can block. */
  private void abandon(Future<RowDecision> changing) {
    attempt.cancel();
    try {
      changing.get(CANCEL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      attempt.abort();
    } catch (ExecutionException | InterruptedException e) {
      LOG.log(Level.DEBUG, "The change of a fence row was abandoned", e);
    }
  }

  private RuntimeException refusal(ExecutionException failed) {
    try {
      throw Objects.requireNonNullElse(failed.getCause(), failed);
    } catch (CancellationException e) {
      Throwable cause = e.getCause();
      return outOfTime(cause == null ? "no response" : String.valueOf(cause.getMessage()));
    } catch (IncumbentException e) {
      if (e.code() == change.outOfTime() && change.remaining().toMillis() < 1) {
        return outOfTime("no response");
      }
      if (e.code() == FailureCode.STALE_TOKEN) {
        config.counters().add(REFUSED_CLAIMS, 1);
      }
      return e;
    } catch (Throwable e) {
      return new UnavailableException(
          failure(FailureCode.UNAVAILABLE, "could not be " + change.verb() + ": " + e.getMessage()),
          e);
    }
  }

  /**
   * The failure at the deadline.
   *
   * @param doubt why the outcome is unknown, if the row may have been changed
   */
  private IncumbentException outOfTime(String doubt) {
    String why = " before the deadline" + eviction.trouble();
    String verb = change.verb();
    if (attempt.mayHaveRaised()) {
      return failure(
              FailureCode.OUTCOME_UNKNOWN, "may or may not have been " + verb + why + ": " + doubt)
          .toException();
    }
    FailureCode code =
        change.remaining().toMillis() < 1 ? change.outOfTime() : FailureCode.UNAVAILABLE;
    return failure(code, "could not be " + verb + why).toException();
  }

  private Failure failure(FailureCode code, String what) {
    String message =
        config.scope().equals(FenceTable.ANY_SCOPE)
            ? "the fence table " + what
            : "fence scope '%s' of %s, token %s: %s"
                .formatted(config.scope(), change.space(), change.token(), what);
    return new Failure(code, message, Long.toString(change.token()), "");
  }
}
