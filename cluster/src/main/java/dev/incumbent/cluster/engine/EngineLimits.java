package dev.incumbent.cluster.engine;

import dev.incumbent.election.internal.Ranges;
import org.jetbrains.annotations.ApiStatus;

/**
 * The bounds of the engine's queues and files.
 *
 * @param maxEntryBytes the maximum size of an entry. It must be the same on all nodes, and must not
 *     be lowered while a log has larger entries
 * @param maxOutstanding the maximum number of pending submissions; further ones are rejected
 * @param snapshotEveryEntries after this many log entries, a snapshot is written and the log before
 *     it is deleted
 * @param snapshotEveryBytes a snapshot is also written after this many bytes of entries, or after
 *     the size of the last snapshot if that is larger
 */
@ApiStatus.Internal
public record EngineLimits(
    int maxEntryBytes, int maxOutstanding, long snapshotEveryEntries, long snapshotEveryBytes) {

  private static final int LARGEST_ENTRY = 8 << 20;
  private static final int MAX_OUTSTANDING = 65_536;

  public EngineLimits {
    Ranges.require("entry bytes", maxEntryBytes, 1, LARGEST_ENTRY);
    Ranges.require("outstanding submissions", maxOutstanding, 1, MAX_OUTSTANDING);
    Ranges.require("entries per snapshot", snapshotEveryEntries, 1, Long.MAX_VALUE);
    Ranges.require("bytes per snapshot", snapshotEveryBytes, 1, Long.MAX_VALUE);
  }

  /** Returns limits that suit batches of commands whose values are at most 64 KiB. */
  public static EngineLimits defaults() {
    return new EngineLimits(512 << 10, 4_096, 100_000, 64 << 20);
  }
}
