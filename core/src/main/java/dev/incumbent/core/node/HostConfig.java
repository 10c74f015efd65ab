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
 */
public record HostConfig(String node, String cluster, int formatVersion, HostLimits limits) {
  /**
   * The bounds of a node's queues. What is over a bound is refused, never silently dropped.
   *
   * @param maxInFlight log entries submitted and not yet applied; above it commands are collected
   * @param maxBatchBytes the size of the commands in one entry, unless it is a single one
   * @param maxQueuedBytes the size of all requests that wait for an entry; above it they are {@code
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
    /** Commands in one entry. */
    public static final int MAX_BATCH = 1_000;

    /** Requests of one session that were not acknowledged. */
    public static final int MAX_OUTSTANDING = 1_024;

    public HostLimits {
      requirePositive("maxInFlight", maxInFlight);
      requirePositive("maxBatchBytes", maxBatchBytes);
      requirePositive("maxQueuedBytes", maxQueuedBytes);
      requirePositive("maxWaitingReads", maxWaitingReads);
      requirePositive("maxSubscriptions", maxSubscriptions);
    }

    /** 4 entries in flight, of 256 KiB; 16 MiB queued; 10,000 reads; 256 subscriptions a stream. */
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
   * What a session host asks for and cannot know: none of it decides anything.
   *
   * @param random names the log entries and seeds their grant ids
   * @param wall the time that entries carry for people
   */
  public record HostPorts(
      RandomSource random, WallClock wall, Counters counters, Status status, Backups backups) {

    /** What the node says of itself; called on the host's thread, must not block. */
    @FunctionalInterface
    public interface Status {
      /** The host itself fills in {@code ready}, {@code quorum} and {@code ageMillis}. */
      NodeView view();
    }

    /** Turns a state into the pieces of a backup; called on the host's thread, must not block. */
    @FunctionalInterface
    public interface Backups {
      /** The pieces in order, none of them empty, each of at most 512 KiB. */
      Iterator<Bytes> pieces(StateView state);
    }
  }
}
