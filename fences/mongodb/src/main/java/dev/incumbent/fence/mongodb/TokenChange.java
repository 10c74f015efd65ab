package dev.incumbent.fence.mongodb;

import com.mongodb.MongoException;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.TokenSpace;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One claim, move or creation. It changes the head by compare-and-set, and ends the transactions of
 * lower tokens. No step takes a lock or touches a higher token, so it can pause anywhere.
 */
final class TokenChange {
  /** How long a transaction may take to finish before it is aborted. */
  private static final long GRACE_MILLIS = 100;

  private static final long RETRY_MILLIS = 20;

  private final FenceDocuments documents;
  private final String verb;
  private final long endNanos;
  private final Supplier<Duration> remaining;
  private boolean mayHaveChanged;
  private long graceMillis = GRACE_MILLIS;
  private long attemptedFloor;
  private String obstacle = "";

  /** The change ends after {@code atMost}, or earlier if {@code remaining} reaches zero. */
  TokenChange(
      FenceDocuments documents, String verb, Duration atMost, Supplier<Duration> remaining) {
    this.documents = documents;
    this.verb = verb;
    this.endNanos = System.nanoTime() + atMost.toNanos();
    this.remaining = remaining;
  }

  static TokenChange within(FenceDocuments documents, String verb, Duration atMost) {
    if (atMost.isNegative() || atMost.isZero()) {
      throw new IllegalArgumentException("the timeout must be positive, not " + atMost);
    }
    return new TokenChange(documents, verb, atMost, () -> atMost);
  }

  void claim(Claim claim) throws InterruptedException {
    long token = claim.token().value();
    repeat(() -> {
      FenceState head = head();
      return !head.mustRaise(claim) || raise(head, claim.space(), token, claim.grant().toString());
    });
    mayHaveChanged = true;
    repeat(() -> evictBelow(token));
  }

  long move(TokenSpace to, OptionalLong floor) throws InterruptedException {
    attemptedFloor = floor.orElse(0);
    repeat(() -> {
      FenceState head = head();
      if (attemptedFloor > 0 && head.isMovedTo(to, attemptedFloor)) {
        return true;
      }
      attemptedFloor = head.floorForMove(floor);
      return raise(head, to, attemptedFloor, "");
    });
    mayHaveChanged = true;
    repeat(() -> evictBelow(attemptedFloor));
    return attemptedFloor;
  }

  boolean create(TokenSpace space) throws InterruptedException {
    repeat(() -> {
      Optional<FenceState> head = documents.findHead(millisLeft());
      if (head.isPresent()) {
        head.get().requireSpace(space);
        return true;
      }
      // The writers of a lost head can have tokens above those of the next claims.
      return evictBelow(Long.MAX_VALUE)
          && changing(() -> documents.insertHead(space, millisLeft()));
    });
    return mayHaveChanged;
  }

  private FenceState head() {
    return documents.findHead(millisLeft()).orElseThrow(documents::missing);
  }

  private boolean raise(FenceState from, TokenSpace space, long token, String grant) {
    long millis = millisLeft();
    return changing(() -> documents.raiseHead(from, space, token, grant, millis));
  }

  private boolean changing(BooleanSupplier write) {
    try {
      boolean written = write.getAsBoolean();
      mayHaveChanged |= written;
      return written;
    } catch (MongoException e) {
      mayHaveChanged |= documents.findDenial(e).isEmpty();
      throw e;
    }
  }

  /** Returns false if the deletion was blocked, after aborting what may have blocked it. */
  private boolean evictBelow(long token) {
    try {
      documents.deleteSlotsBelow(token, Math.min(graceMillis, millisLeft()));
      return true;
    } catch (MongoException e) {
      if (documents.findDenial(e).isPresent()) {
        throw e;
      }
    }
    long millis = millisLeft();
    graceMillis = Math.min(2 * graceMillis, millis); // The server may only be slow.
    try {
      documents.killSessionsBelow(token, millis);
    } catch (MongoException e) {
      if (documents.findDenial(e).isEmpty()) {
        throw e;
      }
      obstacle =
          ". An earlier leader's transaction may be open, and this user may not abort it. Use one"
              + " database user for all replicas, or grant killAnySession";
    }
    return false;
  }

  /** Runs the step until it returns true, access is denied, or the time is over. */
  private void repeat(BooleanSupplier step) throws InterruptedException {
    while (true) {
      try {
        if (step.getAsBoolean()) {
          return;
        }
      } catch (MongoException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException(documents.where() + ": the change was interrupted");
        }
        if (documents.findDenial(e).isPresent() || timeLeftMillis() <= RETRY_MILLIS) {
          throw failure(e);
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
  }

  private IncumbentException failure(MongoException e) {
    String why = documents.describe(e) + obstacle;
    if (mayHaveChanged) {
      return documents.unknown("it is unknown whether it was " + verb + ": " + why, e);
    }
    if (remaining.get().toMillis() < 1) {
      String message =
          "the lease ended before %s was %s: %s".formatted(documents.where(), verb, why);
      return new LeadershipLostException(Failure.of(FailureCode.LEADERSHIP_LOST, message), e);
    }
    return documents.notApplied(verb, e);
  }

  /** Never 0, which the driver reads as "no limit". */
  private long millisLeft() {
    long millis = timeLeftMillis();
    if (millis < 1) {
      throw new MongoException("the time limit was reached");
    }
    return millis;
  }

  private long timeLeftMillis() {
    return Math.min(
        remaining.get().toMillis(), TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime()));
  }
}
