package dev.incumbent.lab.simulation.fault;

/**
 * One entry of a fault schedule: a fault, or an operator's action, at a given time.
 *
 * @param target selects the affected process or node, modulo their number
 * @param detail selects the variant of the fault
 * @param millis the duration, for faults that have one
 */
public record SimFault(long atMillis, Kind kind, int target, int detail, long millis) {
  /** The kind of coordinator that a fault applies to. */
  public enum Scope {
    ANY,
    CLUSTER,
    STORE
  }

  /** The kinds of fault. Their order determines each seed's schedule. */
  public enum Kind {
    /** A process crashes, and is restarted. */
    PROCESS_CRASH(Scope.ANY),
    /** A process is paused. */
    PROCESS_PAUSE(Scope.ANY),
    /** A node crashes, and restarts with what it had synced to disk. */
    NODE_CRASH(Scope.CLUSTER),
    /** A node is paused. */
    NODE_PAUSE(Scope.CLUSTER),
    /** All nodes crash at the same time. */
    POWER_LOSS(Scope.CLUSTER),
    /**
     * A node's data directory is rolled back to a copy taken since its last start, while the nodes
     * that have its later entries are slow to restart.
     */
    COPIED_FOLDER(Scope.CLUSTER),
    /** One direction of the link between two machines is cut. */
    CUT(Scope.ANY),
    /** A node is partitioned from the other nodes, but not from the processes. */
    NODE_ISOLATED(Scope.CLUSTER),
    /** The Raft leader and a process are partitioned off together. */
    LEADER_ISOLATED(Scope.CLUSTER),
    /**
     * A process is partitioned off until its session is due to expire. Just then the Raft leader's
     * log stalls, and the node is re-elected during the stall.
     */
    LOG_STALLED(Scope.CLUSTER),
    /** A process is partitioned from the coordinator. */
    PROCESS_ISOLATED(Scope.ANY),
    /** A process is partitioned from the fenced storage. */
    STORAGE_ISOLATED(Scope.ANY),
    /** A client's stream is reset. */
    RESET(Scope.CLUSTER),
    /** Every message is slow. */
    SLOW_NETWORK(Scope.ANY),
    /** A Raft election is forced, although the leader is healthy. */
    FAILOVER(Scope.CLUSTER),
    /** A node applies entries late. */
    APPLY_LAG(Scope.CLUSTER),
    /** A wall clock jumps. */
    WALL_JUMP(Scope.ANY),
    /** The cluster is restored from a backup of an earlier state. */
    RESTORE(Scope.CLUSTER),
    /** Work does not return in time after its stop signal. */
    STUCK(Scope.ANY),
    /** A candidate's health check fails. */
    SICK(Scope.ANY),
    /** An operator revokes the current leadership. */
    REVOKE(Scope.ANY),
    /** An operator pauses an election, and resumes it. */
    OPERATOR_PAUSE(Scope.ANY),
    /** An operator raises the floor. */
    RAISE_FLOOR(Scope.ANY),
    /** A holder or an operator requests a handover. */
    HANDOVER(Scope.ANY),
    /** A candidate leaves and rejoins the election. */
    LEAVE(Scope.ANY),
    /** For a while, a process's writes take effect, but their replies are lost. */
    RECORD_REPLY_LOST(Scope.STORE),
    /** For a while, a process's writes get no reply, and take effect later or never. */
    RECORD_WRITE_LATE(Scope.STORE),
    /** For a while, a process's writes fail with spurious version conflicts. */
    RECORD_CONFLICT(Scope.STORE),
    /** For a while, a process reads the version before the last write. */
    RECORD_READ_STALE(Scope.STORE),
    /** The store is slow. */
    RECORDS_SLOW(Scope.STORE),
    /** The store rejects every call, or does not answer. */
    RECORDS_UNAVAILABLE(Scope.STORE),
    /** A record is deleted. */
    RECORD_DELETED(Scope.STORE),
    /** All records are rolled back, by the last few writes or by many. */
    RECORDS_RESTORED(Scope.STORE),
    /**
     * The store's replica and some processes are partitioned from the primary. Then the primary
     * fails, the replica takes over with its state from the start of the partition, and the other
     * processes cannot reach it for a while.
     */
    RECORDS_FAILOVER(Scope.STORE);

    private final Scope scope;

    Kind(Scope scope) {
      this.scope = scope;
    }

    /** The kind of coordinator that this fault applies to. */
    public Scope scope() {
      return scope;
    }
  }

  @Override
  public String toString() {
    return "at "
        + atMillis
        + " ms "
        + kind
        + " target "
        + target
        + " detail "
        + detail
        + " for "
        + millis
        + " ms";
  }
}
