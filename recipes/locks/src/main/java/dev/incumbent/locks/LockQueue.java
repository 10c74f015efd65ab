package dev.incumbent.locks;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The threads of one client that want one election. They take turns in order of arrival, and each
 * campaigns anew, behind the waiters of other processes (K-4).
 *
 * <p>A queue exists only while a thread or an unfinished attempt uses it. All {@link Locks} objects
 * of a client share it.
 *
 * <p>Threads: thread-safe.
 */
final class LockQueue {
  private static final ConcurrentHashMap<Id, LockQueue> IN_USE = new ConcurrentHashMap<>();

  private record Id(Coordinator coordinator, ElectionName election) {}

  /** An acquired election. It must be released exactly once. */
  record Hold(LockQueue queue, LockAttempt attempt, Leadership leadership) {
    void release() {
      try {
        attempt.leave();
      } finally {
        queue.turn.release();
        queue.unuse();
      }
    }
  }

  private final Id id;
  private final Semaphore turn = new Semaphore(1, true);

  /** Guarded by the entry in {@link #IN_USE}. */
  private int users;

  /** Guarded by {@link #turn}. */
  private @Nullable LockAttempt latest;

  private LockQueue(Id id) {
    this.id = id;
  }

  /**
   * Waits for this thread's turn, and then for a grant.
   *
   * @param once whether to give up if the election has a holder
   * @throws TimeoutException with a message only if the attempt has failed
   */
  static Hold acquire(LockConfig config, LockTarget target, boolean once, long deadlineNanos)
      throws InterruptedException, TimeoutException {
    LockQueue queue = use(new Id(config.coordinator(), target.election()));
    boolean hasTurn = false;
    try {
      hasTurn =
          queue.turn.tryAcquire(once ? 0 : deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (!hasTurn) {
        throw new TimeoutException();
      }
      return queue.campaign(config, target, once, deadlineNanos);
    } catch (Throwable failure) {
      if (hasTurn) {
        queue.turn.release();
      }
      queue.unuse();
      throw failure;
    }
  }

  private Hold campaign(LockConfig config, LockTarget target, boolean once, long deadlineNanos)
      throws InterruptedException, TimeoutException {
    while (true) {
      LockAttempt attempt = latest;
      boolean isNew = attempt == null || !attempt.adopt(config, target, once);
      if (attempt == null || isNew) {
        if (attempt != null) {
          attempt.awaitEnd(deadlineNanos);
        }
        attempt = new LockAttempt(config, target, once);
        latest = attempt;
        use(id);
        var unused = attempt.start().thenRun(this::unuse);
      }
      Optional<Leadership> granted = attempt.awaitGrant(deadlineNanos);
      if (granted.isPresent()) {
        return new Hold(this, attempt, granted.get());
      }
      if ((once && isNew) || deadlineNanos - System.nanoTime() <= 0) {
        throw new TimeoutException();
      }
    }
  }

  private static LockQueue use(Id id) {
    return IN_USE.compute(
        id,
        (any, known) -> {
          LockQueue queue = known == null ? new LockQueue(id) : known;
          queue.users++;
          return queue;
        });
  }

  private void unuse() {
    IN_USE.compute(id, (any, same) -> --users == 0 ? null : this);
  }

  /** The number of a client's queues that are in memory. */
  static long count(Coordinator coordinator) {
    return IN_USE.keySet().stream().filter(it -> it.coordinator().equals(coordinator)).count();
  }
}
