package dev.incumbent.jobs.internal.polling;

import org.jspecify.annotations.Nullable;

/** A campaign in a job's election, as {@link JobDispatcher} sees it. No method blocks. */
public interface JobCampaign {
  enum Kind {
    /** For an instant that is seconds away, if the election is vacant. */
    AHEAD,
    /** For a run that is due, if the election is vacant. Losing costs no write. */
    IF_VACANT,
    /** Waits behind the leader, to replace it. */
    STANDBY
  }

  /**
   * Starts no later than this. A poll's estimate of the database's clock is never early, so the
   * earliest is the best.
   */
  void dueBy(long nanos);

  /** Leaves the election, unless this candidate is running the job. */
  void withdraw();

  /** Whether it campaigned ahead, and has neither started the run nor ended. */
  boolean isAhead();

  /** Whether it still waits for its first grant and claim. */
  boolean isCampaigning();

  /** Whether it leads, and waits for the instant or for a slot. */
  boolean isElected();

  /** Whether it has ended because another replica had the election. */
  boolean foundOccupied();

  /** Why the campaign or the bookkeeping failed; never an error of the job's own code. */
  @Nullable Throwable error();

  /** Leaves the election now, or when its running attempt has ended. */
  void drain();

  boolean isFinished();

  long dueNanos();
}
