package dev.incumbent.lab.simulation.renewals;

/** The situations that a range of seeds must reach, so that it cannot pass vacuously. */
enum Reached {
  NOTIFICATIONS_ON,
  NOTIFICATIONS_LOSSY,
  NOTIFICATIONS_POOLED,
  NOTIFICATIONS_OFF,
  RECORD_CARRIED,
  HEARTBEAT_CARRIED,

  /** A leadership is valid although its record has not been written for a TTL. */
  QUIESCENCE,
  /** The holder rewrote a record after at least four minutes of quiescence. */
  PERIODIC_REWRITE,
  IDLE_COST_MEASURED,

  CRASH_AT_FIRST_HINT,
  CRASH_AT_HEARTBEAT_BETWEEN_HINTS,
  CRASH_AT_SECOND_HINT,
  LATE_REPLIES_AT_FIRST_HINT,
  LATE_REPLIES_AT_HEARTBEAT_BETWEEN_HINTS,
  LATE_REPLIES_AT_SECOND_HINT,
  RESTORE_AT_FIRST_HINT,
  RESTORE_AT_HEARTBEAT_BETWEEN_HINTS,
  RESTORE_AT_SECOND_HINT,
  FAULT_AT_CHAIN_END,

  CHAIN_ENDED_BY_ANOTHER,
  /** A write that would have ended a chain lost to the holder's heartbeat. */
  HEARTBEAT_WON_THE_RACE,
  /** A write that would have ended a chain lost to another such write. */
  TWO_ENDED_ONE_CHAIN,
  /** Two clients tried to end one chain, and one heartbeat came before both. */
  HEARTBEAT_WON_AGAINST_TWO,
  CHAIN_RESTARTED,
  /** A record still has the hint of the slot's former chain, which had another TTL. */
  SLOT_REUSED_WITH_ANOTHER_TTL,
  QUIESCENT_RECORD_ROLLED_BACK,
  HEARTBEAT_DENIAL_REPORTED,
  ELECTION_WITH_A_HEARTBEAT_NAME,

  QUIESCENT_TAKEOVER_TIMED,
  QUIESCENT_FAST_FAILOVER_TIMED,
  QUIESCENT_FAILOVER_BY_A_BORROWED_LOCK,
  /** The leader of a quiescent record was still valid after an outage of more than its TTL. */
  QUIESCENT_OUTAGE_SURVIVED,

  QUERY_OF_A_QUIESCENT_RECORD,
  QUERY_OF_A_DEAD_HOLDER,
  QUERY_AFTER_A_FAILED_HEARTBEAT_READ,
  QUERY_ACROSS_EPOCHS,
  QUERY_FAILED,
  HEARTBEATS_LISTED,
  /** A quiescent record is lost, whose holder depends on the notification of that. */
  WATCHED_RECORD_LOST,

  /** These concern the quiescent records of a holder that polls. */
  POLLED_QUIESCENCE,
  POLLED_QUIESCENCE_WITH_LATE_READS,
  POLLED_RECORD_DELETED,
  POLLED_RECORD_RESTORED,
  POLLED_RECORD_FAILED_OVER,
  POLLED_RECORD_TAKEN_OVER_BY_THE_LAST_RELEASE,
  POLLED_RECORD_QUERIED_BY_THE_LAST_RELEASE;

  boolean needsPolling() {
    return name().startsWith("POLLED");
  }

  boolean needsTheLastRelease() {
    return name().endsWith("BY_THE_LAST_RELEASE");
  }
}
