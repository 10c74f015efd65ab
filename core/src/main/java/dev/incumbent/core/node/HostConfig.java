package dev.incumbent.core.node;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.StateView;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.Counters;
import dev.incumbent.time.RandomSource;
import dev.incumbent.time.WallClock;
import java.util.Iterator;

/**
 * The fixed configuration of a session host.
 *
 * @param node this node's id
 * @param cluster the cluster id, which a returning client must present
 * @param formatVersion the only version of the wire format that this node supports
 * @param minSuspicionNanos the shortest silence for which a session is suspected
 */
public record HostConfig(
    String node, String cluster, int formatVersion, HostLimits limits, long minSuspicionNanos) {
  /** A configuration in which the failure detector alone decides on its threshold. */
  public HostConfig(String node, String cluster, int formatVersion, HostLimits limits) {
    this(node, cluster, formatVersion, limits, 0);
  }

  /**
   * The limits of a node's queues. Anything over a limit is rejected, never silently dropped.
   *
   * @param maxInFlight log entries submitted and not yet applied; at this limit, commands are
   *     batched
   * @param maxBatchBytes the size of the commands in one entry, unless it has only one
   * @param maxQueuedBytes the size of all requests that wait for an entry; further ones get {@code
   *     UNAVAILABLE}
   * @param maxWaitingReads linearizable reads that wait for a confirmation
   * @param maxSubscriptions subscriptions on one stream
   */
  public record HostLimits(
      int maxInFlight,
      int maxBatchBytes,
      long maxQueuedBytes,
      int maxWaitingReads,
      int maxSubscriptions) {
    /** The maximum number of commands in one entry. */
    public static final int MAX_BATCH = 1_000;

    /** The maximum number of unacknowledged requests per session. */
    public static final int MAX_OUTSTANDING = 1_024;

    public HostLimits {
      requirePositive("maxInFlight", maxInFlight);
      requirePositive("maxBatchBytes", maxBatchBytes);
      requirePositive("maxQueuedBytes", maxQueuedBytes);
      requirePositive("maxWaitingReads", maxWaitingReads);
      requirePositive("maxSubscriptions", maxSubscriptions);
    }

    /**
     * 4 entries of 256 KiB in flight, 16 MiB queued, 10,000 reads, 256 subscriptions per stream.
     */
    public static HostLimits defaults() {
      return new HostLimits(4, 256 * 1024, 16L * 1024 * 1024, 10_000, 256);
    }

    private static void requirePositive(String what, long value) {
      if (value < 1) {
        throw new IllegalArgumentException(
            what + " " + value + " is out of range: expected 1 or more");
      }
    }
  }

  /**
   * The services that a session host needs from its environment. None of them makes decisions.
   *
   * @param random generates the ids of log entries, which also seed their grant ids
   * @param wall the source of the entries' timestamps, which are for display
   */
  public record HostPorts(
      RandomSource random, WallClock wall, Counters counters, Status status, Backups backups) {

    /** Supplies the node's status. Called on the host's thread, and must not block. */
    @FunctionalInterface
    public interface Status {
      /** The host itself fills in {@code ready}, {@code quorum} and {@code ageMillis}. */
      NodeView view();
    }

    /**
     * Splits a state into the chunks of a backup. Called on the host's thread, and must not block.
     */
    @FunctionalInterface
    public interface Backups {
      /** The chunks in order, each non-empty and at most 512 KiB. */
      Iterator<Bytes> pieces(StateView state);
    }
  }
}
