package dev.incumbent.kit.coordinator;

import dev.incumbent.lease.LeaseTimings;

/**
 * The client's view of a session's lease. Once seen as expired, it stays expired (lease rule 4).
 *
 * <p>Threads: thread-safe.
 */
final class MemoryLease {
  private final LeaseTimings timings;
  private final MemoryBackend backend;
  private long deadline;
  private boolean expired;

  MemoryLease(LeaseTimings timings, long sentAtNanos, MemoryBackend backend) {
    this.timings = timings;
    this.backend = backend;
    this.deadline = timings.deadlineNanos(sentAtNanos);
  }

  synchronized void extend(long sentAtNanos) {
    if (!expired || backend.defect == CoordinatorDefect.REVIVES) {
      deadline = timings.deadlineNanos(sentAtNanos);
      expired = false;
    }
  }

  /** Returns a copy that is never extended (lease rule 5). */
  synchronized MemoryLease frozen() {
    MemoryLease copy = new MemoryLease(timings, 0, backend);
    copy.deadline = deadline;
    copy.expired = expired;
    return copy;
  }

  /** Returns whether less than half of the last renewal's time remains, but not none. */
  synchronized boolean inJeopardy() {
    long left = deadline - backend.scheduler.nanos();
    return !expired && left > 0 && left < timings.deadlineNanos(0) / 2;
  }

  synchronized long remainingNanos() {
    if (backend.defect == CoordinatorDefect.STAYS_VALID) {
      return timings.ttl().toNanos();
    }
    long left = deadline - backend.scheduler.nanos();
    expired = expired || left <= 0;
    return expired ? 0 : left;
  }
}
