package dev.incumbent.lab.simulation;

/**
 * The faults and outcomes that a run counts. A long soak must reach each of them, or it covers less
 * than it claims. {@code incumbent simulate} prints these names.
 */
public enum Exercised {
  /** The coordinator was a cluster. */
  CLUSTER,
  /** The coordinator was a compare-and-set store. */
  RECORDS,
  /** A process crashed. */
  PROCESS_CRASH,
  /** A process was paused. */
  PROCESS_PAUSE,
  /** A node crashed. */
  NODE_CRASH,
  /** A node was paused. */
  NODE_PAUSE,
  /** A process or a node was restarted. */
  RESTART,
  /** All nodes lost power at the same time. */
  POWER_LOSS,
  /** A node's data directory was rolled back to a copy taken since its last start. */
  COPIED_FOLDER,
  /** One direction of the link between two machines was cut. */
  CUT,
  /** A machine was partitioned from several others. */
  PARTITION,
  /** The Raft leader was partitioned off together with a process. */
  LEADER_ISOLATED,
  /** The Raft leader's log stalled, and the node was re-elected meanwhile. */
  LOG_STALLED,
  /** The Raft leader's log rejected entries for a while, within one term. */
  LOG_REFUSES,
  /** A connection was reset. */
  RESET,
  /** The network was slow. */
  SLOW_NETWORK,
  /** The Raft leader changed. */
  FAILOVER,
  /** An entry was submitted and never committed. */
  LOST_ENTRY,
  /** A node's state was replaced by a snapshot. */
  SNAPSHOT,
  /** A node applied entries late. */
  APPLY_LAG,
  /** A wall clock jumped. */
  WALL_JUMP,
  /** Clock drift exceeded the bound. */
  CLOCK_RATE,
  /** A cluster was restored from a backup. */
  RESTORE,
  /** The coordinator ended a leadership on suspicion. */
  SUSPICION,
  /** A session expired. */
  EXPIRY,
  /** The fenced storage rejected a stale leader's write. */
  STALE_WRITE_REFUSED,
  /** The fenced storage rejected a claim. */
  CLAIM_REFUSED,
  /** A fencing action fenced a predecessor. */
  PREDECESSOR_FENCED,
  /** A fencing action failed. */
  FENCING_FAILED,
  /**
   * A write passed its token check in a transaction that commits later, so a claim could race it.
   */
  HALF_WRITE,
  /** Work did not return in time. */
  DRAIN_OVERRUN,
  /** Work gave up a valid leadership. */
  GIVE_UP,
  /** A leadership was in jeopardy. */
  JEOPARDY,
  /** A health check failed. */
  UNHEALTHY,
  /** An operator revoked a leadership. */
  REVOKE,
  /** An operator paused or resumed an election. */
  OPERATOR_PAUSE,
  /** An operator raised the floor. */
  RAISE_FLOOR,
  /** An operator retired a fence, forgot a predecessor or confirmed its death. */
  OPERATOR_FORGETS,
  /** An operator removed an election. */
  ELECTION_REMOVED,
  /** A backup was taken and read back. */
  BACKUP,
  /** A planned handover was requested. */
  HANDOVER,
  /** A handover was scheduled for later. */
  HANDOVER_LATER,
  /** A node shut down gracefully. */
  NODE_STOPPED,
  /** A candidate left and rejoined the election. */
  LEAVE,
  /** A record write took effect, but its reply was lost. */
  RECORD_REPLY_LOST,
  /** A record write took effect after its caller had given up on it. */
  RECORD_WRITE_LATE,
  /** A record write lost a compare-and-set race. */
  RECORD_CONFLICT,
  /** A write to a lock's record sent no notification. */
  RECORD_WRITE_QUIET,
  /** A live process lost its liveness lock. */
  LIVENESS_LOCK_LOST,
  /** A waiter ended a leadership whose liveness lock was free. */
  LIVENESS_LOCK_TAKEOVER,
  /** A read returned the previous version of a record. */
  RECORD_READ_STALE,
  /** A read returned an arbitrary earlier version, on a store that declares stale reads. */
  RECORDS_STALE,
  /** The store was slow. */
  RECORDS_SLOW,
  /** The store rejected every call, or did not answer. */
  RECORDS_UNAVAILABLE,
  /** A record was deleted. */
  RECORD_DELETED,
  /** The records were rolled back to an earlier state. */
  RECORDS_RESTORED,
  /** The store failed over to a lagging replica. */
  RECORDS_FAILOVER,
  /** A process rewrote a rolled-back record from the state that it remembered. */
  RECORD_HEALED,
  /** A standby repeatedly joined the queue in a record and crashed. */
  STANDBY_CRASH_LOOP,
  /** After a holder crashed, only callers that do not wait were left. */
  SHORT_LIVED_CALLERS,
  /** After a holder crashed, only an operator was left. */
  OPERATOR_ALONE,
  /** A request gave up its sequence number while its process watched a dead holder. */
  DEAD_HOLDER_WATCHED,
  /** A sweep ended the lease of a lock's holder. */
  LOCK_SWEPT,
  /**
   * A failover lost the grant of a wide key, which another process then read for the first time.
   */
  WIDE_GRANT_LOST,
  /** A planned hand-over was timed. */
  HANDOVER_TIMED,
  /** A release and the next grant were timed. */
  RELEASE_TIMED,
  /** Closing a candidacy or a client was timed. */
  CLOSE_TIMED,
  /** The cluster's replacement of a leader whose connections closed was timed. */
  CRASH_TIMED,
  /** A fast failover on a store was timed. */
  FAST_FAILOVER_TIMED,
  /** A holder whose claim was rejected raised the floor. */
  FLOOR_RAISED,
  /** A node denied a client's requests for lack of a permission. */
  DENIAL,
  /** A leader wrote a key in the cluster's key-value store. */
  KEY_WRITTEN,
  /** A leader deleted a key. */
  KEY_DELETED,
  /** A key write was rejected because its leadership had ended. */
  KEY_WRITE_STALE,
  /** A key write was rejected because the version did not match. */
  KEY_COMPARE_FAILED,
  /** A key write was rejected as malformed, as too large, or for its key. */
  KEY_WRITE_REJECTED,
  /** The outcome of a key write was unknown. */
  KEY_WRITE_UNKNOWN,
  /** A key read was answered as linearizable. */
  KEY_READ,
  /** A key read was answered as stale. */
  KEY_READ_STALE,
  /** A leader stayed valid past its session's deadline, because its fences confirmed it. */
  OUTAGE_ENTERED,
  /** The coordinator renewed such a leader again, with the same token. */
  OUTAGE_SURVIVED,
  /** Such a leader reached the longest outage that it may survive. */
  OUTAGE_TOO_LONG,
  /** A question to a fence, or its answer, was lost. */
  CONFIRMATION_LOST,
  /** A fence's confirmation arrived after the leadership's end. */
  CONFIRMATION_LATE,
  /** A fence's confirmation arrived after that of a later question. */
  CONFIRMATION_REORDERED,
  /** A fence's answer ended a valid leadership. */
  CONFIRMATION_DENIED
}
