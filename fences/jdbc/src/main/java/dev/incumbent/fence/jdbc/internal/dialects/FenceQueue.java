package dev.incumbent.fence.jdbc.internal.dialects;

/**
 * The advisory lock that makes PostgreSQL's writers queue behind a waiting claim. Shared row locks
 * overtake a waiting update, so overlapping writers could keep a claim out. Safety depends only on
 * the row lock.
 *
 * <p>These are expressions over a fence row. In a select list or a {@code SET} clause they are
 * evaluated only for a matching row, and before it is locked. {@code WHERE} ensures neither.
 *
 * <p>A writer that locks the row first, and takes this lock only in a trigger, can deadlock with a
 * claim. If the claim may not terminate it, PostgreSQL fails one side, and a failed claim is
 * retried.
 */
public final class FenceQueue {
  /** Installed triggers and users' scripts contain this key, so it must not change. */
  public static final String KEY = "hashtextextended(scope, CAST(tableoid AS bigint))";

  public static final String SHARED = "pg_advisory_xact_lock_shared(" + KEY + ")";

  static final String EXCLUSIVE = "pg_advisory_xact_lock(" + KEY + ")";

  private FenceQueue() {}
}
