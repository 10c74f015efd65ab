package dev.incumbent.core.machine;

/**
 * The formats of an election's record, and every feature that is stored without a new one.
 *
 * <p>Replicas of 0.13.0 share a store with this release, and reject a format that they do not know.
 * Most features therefore use an existing field, and stored records depend on each such use. Add
 * each new one here, and explain it in the class that reads it. Put new advisory data into {@link
 * HolderHints}. {@code MixedVersionsTest} runs 0.13.0 beside this release.
 *
 * <p>In a record:
 *
 * <ul>
 *   <li>Reply 0 of a session is no longer written, and is dropped ({@link SnapshotCodec}). Its
 *       value 3 meant quiescent records, so the next format is 4.
 *   <li>The holder's reply {@code Long.MAX_VALUE} is a failure whose message lists {@link
 *       HolderHints}: {@code at}, the time of the write; {@code lock}, the key of its liveness
 *       lock; and {@code heartbeat}.
 *   <li>A TTL of ten minutes beside the hint {@code heartbeat} marks a quiescent record. The hint
 *       has the real TTL ({@link QuiescentHint}).
 *   <li>A deleted election {@code incumbent-heartbeat/N} with one idle session is a {@link
 *       Heartbeat}, whose content is that session's client name.
 *   <li>A candidate's name that ends in {@code #lock} marks a lock ({@code LockNames}).
 *   <li>A shard member's name ends in {@code #RANDOM-COUNT}, with its number of shards. The further
 *       suffix {@code " cleanup"} marks a candidate that only ends dead leases ({@code
 *       ShardConfig}).
 *   <li>{@code [job …]} in a candidate's metadata or an end's detail is the state of a job without
 *       a table, or the key of a lock ({@code JobRecord}, {@code LockNames}).
 *   <li>{@code error: TEXT} in that detail, and the fields {@code error=} and {@code app=} in the
 *       metadata, are a service's last error and its application ({@code ServiceErrors}).
 * </ul>
 *
 * <p>In the job table, where row 0 describes the job itself ({@code JobCodec}):
 *
 * <ul>
 *   <li>{@code attempts = 1} in row 0 marks a schedule that is adjusted for daylight saving time.
 *   <li>A skipped instant is a closed range, and row 0's {@code detail} says which ranges are skips
 *       ({@code JobCursor}). It also lists replaced schedules ({@code ScheduleChanges}).
 *   <li>A cancelled run has an older state, and a {@code detail} that starts with a fixed sentence.
 * </ul>
 */
enum RecordFormat {
  /** Written as long as the election has no completed run. */
  INITIAL(1),

  /** Adds the last completed run. */
  COMPLETED_RUNS(2);

  final int number;

  RecordFormat(int number) {
    this.number = number;
  }
}
