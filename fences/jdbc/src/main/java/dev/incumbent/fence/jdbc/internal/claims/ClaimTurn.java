package dev.incumbent.fence.jdbc.internal.claims;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A claim's permission to wait in the database for a locked row, which occupies up to two
 * connections. A claim without it polls, so that a frozen holder of many rows cannot exhaust the
 * pool. A claim that cannot end its holder forfeits its turn to one that may be able to.
 *
 * <p>Threads: confined to the attempt's thread, except for {@link #forfeitIfWanted}.
 *
 * <p>Polling needs {@code SKIP LOCKED}, so there is no such limit on H2, SQLite, or MariaDB before
 * 10.6.
 */
public final class ClaimTurn implements AutoCloseable {
  public static final int PER_FENCE = 2;
  private static final long POLL_MILLIS = 200;

  private final Semaphore turns;
  private volatile boolean isHeld;
  private volatile boolean isForfeited;

  public ClaimTurn(Semaphore turns) {
    this.turns = turns;
  }

  boolean tryTake() {
    isHeld = isHeld || (!isForfeited && turns.tryAcquire());
    return isHeld && !isForfeited;
  }

  /** Waits for the turn, or until the next poll is due. */
  void await() throws InterruptedException {
    close();
    if (isForfeited) {
      Thread.sleep(POLL_MILLIS);
    } else {
      isHeld = turns.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Returns true at most once. The caller must then end the claim's wait. */
  boolean forfeitIfWanted() {
    boolean isWanted = isHeld && !isForfeited && turns.hasQueuedThreads();
    if (isWanted) {
      isForfeited = true;
    }
    return isWanted;
  }

  @Override
  public void close() {
    if (isHeld) {
      isHeld = false;
      turns.release();
    }
  }
}
