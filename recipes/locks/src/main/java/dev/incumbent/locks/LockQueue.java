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

  /** An acquired election, which {@link LockAttempt#leave} releases. */
  record Hold(LockAttempt attempt, Leadership leadership) {}

  private final Id id;

  /** The right to be the next holder. A body does not keep it, since it may never return. */
  private final Semaphore turn = new Semaphore(1, true);

  /** Guarded by the entry in {@link #IN_USE}. */
  private int users;

  // Changed only by the thread that has the turn.
  private volatile @Nullable LockAttempt latest;
  private int generation;

  private final TimeoutDiagnosis diagnosis = new TimeoutDiagnosis();

  private LockQueue(Id id) {
    this.id = id;
  }

  /**
   * Waits for this thread's turn, and then for a grant.
   *
   * @param once whether to give up if the election has a holder
   * @param holdsKey whether the thread already holds a lock, for which others may be waiting
   * @throws LockTimeoutException with only the explanation as its message
   */
  static Hold acquire(
      LockConfig config, LockTarget target, boolean once, boolean holdsKey, long deadlineNanos)
      throws InterruptedException {
    LockAttempt.noteCaller();
    LockQueue queue = use(new Id(config.coordinator(), target.election()));
    Optional<LockTarget> ahead = Optional.ofNullable(queue.latest).flatMap(LockAttempt::caller);
    try {
      if (!queue.turn.tryAcquire(
          once ? 0 : deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw new TimeoutException();
      }
      try {
        return queue.campaign(config, target, once, holdsKey, deadlineNanos);
      } finally {
        queue.turn.release();
      }
    } catch (TimeoutException e) {
      throw queue.diagnosis.explain(config, target, queue.latest, ahead, e);
    } finally {
      queue.unuse();
    }
  }

  private Hold campaign(
      LockConfig config, LockTarget target, boolean once, boolean holdsKey, long deadlineNanos)
      throws InterruptedException, TimeoutException {
    while (true) {
      LockAttempt attempt = latest;
      boolean isNew = attempt == null || !attempt.adopt(config, target, once, deadlineNanos);
      if (attempt == null || isNew) {
        if (attempt != null) {
          attempt.awaitVacated(once ? System.nanoTime() : deadlineNanos);
          if (attempt.isHeld()) {
            generation++;
          } else {
            attempt.awaitEnd(deadlineNanos);
          }
        }
        attempt = new LockAttempt(config, target, once, generation, deadlineNanos);
        latest = attempt;
        attempt.awaitAdmission(holdsKey);
        use(id);
        var _ = attempt.start().thenRun(this::unuse);
      }
      Optional<Leadership> granted = attempt.awaitGrant(target, deadlineNanos);
      if (granted.isPresent()) {
        return new Hold(attempt, granted.get());
      }
      if ((once && isNew) || deadlineNanos - System.nanoTime() <= 0) {
        throw new TimeoutException();
      }
    }
  }

  private static LockQueue use(Id id) {
    return IN_USE.compute(
        id,
        (_, known) -> {
          LockQueue queue = known == null ? new LockQueue(id) : known;
          queue.users++;
          return queue;
        });
  }

  private void unuse() {
    IN_USE.compute(id, (_, _) -> --users == 0 ? null : this);
  }

  /** The number of a client's queues that are in memory. */
  static long count(Coordinator coordinator) {
    return IN_USE.keySet().stream().filter(it -> it.coordinator().equals(coordinator)).count();
  }
}
