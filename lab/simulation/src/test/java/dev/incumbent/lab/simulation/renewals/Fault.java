package dev.incumbent.lab.simulation.renewals;

/**
 * One fault or action of an episode.
 *
 * @param step the write that it waits for, whose writer it then affects
 * @param delayMillis how long after that write, or after the episode's start. With a step, 0 means
 *     just before the write takes effect
 * @param election selects an election, and usually its holder as the affected process
 * @param detail selects a variant, and a second process
 * @param millis how long it lasts
 */
record Fault(Kind kind, Step step, long delayMillis, int election, int detail, long millis) {
  /** The writes that make a record quiescent, and the one with which a standby ends a chain. */
  enum Step {
    NONE,
    FIRST_HINT,
    HEARTBEAT_BETWEEN_HINTS,
    SECOND_HINT,
    CHAIN_END
  }

  enum Kind {
    CRASH,
    /** Every candidate crashes, and all start again. */
    CRASH_OF_ALL,
    /** A clean shutdown, and a restart with another TTL. */
    RESTART,
    START,
    PAUSE,
    PARTITION,
    SLOW,
    /** Writes take effect, but their replies are late or miss the timeout. */
    LATE_REPLIES,
    /** Writes take effect after their timeout. */
    LATE_WRITES,
    OUTAGE,
    RESTORE,
    FAILOVER,
    /** One election's record is deleted or set back. */
    RECORD_LOST,
    /** One heartbeat record is deleted, set back or overwritten with garbage. */
    HEARTBEAT_LOST,
    RESUBSCRIPTION,
    NOTIFICATIONS_DELAYED,
    /** Notifications of elections are lost unnoticed, while those of heartbeats arrive. */
    NOTIFICATIONS_LOST,
    WATCHES_BROKEN,
    /** As by row-level security: reads find nothing, and writes conflict. */
    HEARTBEATS_HIDDEN,
    HEARTBEATS_DENIED,
    HEARTBEAT_READS_FAIL,
    /** A wall clock jumps ahead, so that live slots seem free. */
    WALL_JUMP,
    LOCK_LOST,
    /** The holder's heartbeat lands just before its deadline, and the standbys see it late. */
    NEAR_MISS,
    /** The same, after a standby has ended the chain and a restore has undone that. */
    NEAR_MISS_AFTER_RESTORE,
    /** The holder resigns one election to a standby whose wall clock is far ahead. */
    SLOT_THEFT,
    /** Every standby sends a request at the instant of a heartbeat. */
    RIVAL_REQUESTS,
    /** A standby joins, and the holder's notification is lost. */
    UNNOTICED_JOIN,
    REVOCATION,
    UNNOTICED_REVOCATION,
    REVOCATION_DURING_RESUBSCRIPTION,
    HAND_OVER,
    CONFIRM_DEAD,
    /** An operator's write that affects no leadership. */
    TOUCH,
    RESIGNATION,
    /** A campaign that does not queue. */
    CALL,
    OBSERVE,
    /** The monitor pauses after a query's first read, and the holder starts another chain. */
    STALLED_QUERY,
    /** A campaign in an election that has the name of a heartbeat record. */
    HEARTBEAT_NAME,
    /** Reads of elections return late with what they found, or miss the timeout. */
    LATE_READS,
    /** A record is deleted just after the holder's read, whose reply follows its next renewal. */
    DELETED_AFTER_A_READ
  }
}
