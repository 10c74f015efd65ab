package dev.incumbent.election.internal.lineage;

/**
 * Whether a periodic task, with whatever its executions start, has only ever run queries. Then it
 * may be a cache's refresh, which a leader has merely been the first to use (S-3).
 *
 * <p>Threads: thread-safe.
 */
final class PeriodicTask {
  final Object task;

  /** It has written under valid leases. Never cleared. */
  volatile boolean hasWritten;

  /** A write has been rejected since the task last had valid leases. */
  volatile boolean wasRejected;

  PeriodicTask(Object task) {
    this.task = task;
  }
}
