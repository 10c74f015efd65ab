package dev.incumbent.core.machine;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.codec.CodecException;
import dev.incumbent.core.machine.Leaderships.LeadershipEnd;
import dev.incumbent.core.machine.SnapshotCodec.SnapshotBuilder;
import dev.incumbent.core.machine.persistent.PersistentMap;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A copy of the entire replicated state, with its origin.
 *
 * @param state the state at the time of the backup
 */
public record Backup(Origin origin, CoordinatorState state) {
  /** The minimum offset, which also applies to a cluster whose formation records none. */
  public static final long MIN_OFFSET = 1L << 32;

  /** The largest offset: an eighth of all tokens, which a correct clock reaches in 2168. */
  public static final long MAX_OFFSET = 1L << 50;

  /** How fast the offset grows with the wall clock: faster than a cluster advances any counter. */
  private static final long OFFSET_PER_MILLI = 250;

  /** 2026-01-01T00:00:00Z. */
  private static final long EPOCH_MILLIS = 1_767_225_600_000L;

  /**
   * The origin of a backup.
   *
   * @param cluster the cluster id, which is part of the token space that its fences know
   * @param madeAtMillis the wall clock of the node that wrote it
   */
  public record Origin(String cluster, long madeAtMillis) {}

  /**
   * Reads a backup.
   *
   * @param config the configuration of the restored cluster
   * @throws CodecException if the input is not a complete, unmodified backup
   */
  public static Backup read(InputStream stream, StateConfig config) throws IOException {
    return read(stream, config, value -> value);
  }

  /**
   * Reads a backup whose values need not fit into memory.
   *
   * @param values maps each value to what the state keeps instead
   */
  public static Backup read(InputStream stream, StateConfig config, UnaryOperator<Bytes> values)
      throws IOException {
    SnapshotBuilder builder = SnapshotCodec.readRecords(stream, values);
    Origin origin =
        builder
            .origin()
            .orElseThrow(
                () -> new CodecException(0, "a backup, but this is a node's internal snapshot"));
    return new Backup(origin, builder.toState(config));
  }

  /**
   * Returns how far a restore at {@code nowMillis} raises each counter (S-1).
   *
   * <p>A restore knows nothing of earlier ones, so only the wall clock can order them. The offset
   * grows with the backup's age, which puts it above earlier restores of the same backup. It also
   * lifts the last token to a floor that depends on the time alone, which puts it above earlier
   * restores of other backups.
   *
   * @param lastToken the backup's token counter
   * @param madeAtMillis when the backup was taken
   */
  public static long offset(long lastToken, long madeAtMillis, long nowMillis) {
    long byAge = MIN_OFFSET + growth(madeAtMillis, nowMillis);
    long toFloor = growth(EPOCH_MILLIS, nowMillis) - lastToken;
    return Math.min(Math.max(byAge, toFloor), MAX_OFFSET);
  }

  private static long growth(long fromMillis, long toMillis) {
    long millis = Math.max(0, toMillis) - Math.max(0, fromMillis);
    return Math.min(Math.max(0, millis), MAX_OFFSET) * OFFSET_PER_MILLI;
  }

  /**
   * Returns the initial state of a restored cluster (S-1). Every counter is raised by {@code
   * offset}, so that no number used after the backup is reused: tokens, campaign numbers, key
   * versions and log indexes. All sessions and their candidacies are removed. Each leadership that
   * was open in the backup ends as {@code RESTORED} and becomes a predecessor, whose fences the
   * next leader claims. Nothing is granted during the hold-off, which is one maximum TTL of
   * <em>this</em> configuration.
   *
   * <p>The same backup, offset and configuration give the same state on every node.
   *
   * @param offset the {@link #offset} that the cluster was formed with
   * @throws IllegalArgumentException if a session in the backup has a TTL above the configured
   *     maximum, because the hold-off would not outlast it
   */
  public CoordinatorState restored(long offset) {
    StateConfig config = state.config();
    requireOutlasted();
    StateTables tables = StateTables.empty();
    for (ElectionRecord election : state.tables().elections().values()) {
      tables = tables.with(restored(election, config.historyKept(), offset));
    }
    for (PersistentMap.Entry<String, Answer.Stored> key : state.tables().keys()) {
      Answer.Stored stored = key.value();
      Answer.Stored raised =
          new Answer.Stored(
              stored.value(), raised(stored.version(), offset), stored.election(), stored.token());
      tables = tables.withKey(key.key(), raised);
    }
    StateTables.Totals totals = state.totals();
    long lastToken = Math.min(raised(totals.lastToken(), offset), FencingToken.MAX_VALUE);
    return new CoordinatorState(
        config,
        0,
        raised(state.index(), offset),
        new StateTables.Totals(
            lastToken,
            raised(totals.lastOrder(), offset),
            totals.storedBytes(),
            true,
            totals.removedVersion() == 0 ? 0 : raised(totals.removedVersion(), offset)),
        tables);
  }

  private ElectionRecord restored(ElectionRecord election, int historyKept, long offset) {
    Optional<Grant> open = election.holder();
    ElectionRecord ended =
        open.isEmpty()
            ? election
            : election.ended(
                open.get(),
                LeadershipEnd.decided(EndReason.RESTORED),
                origin.madeAtMillis(),
                historyKept);
    return ended
        .withQueue(PersistentMap.empty())
        .withDeletedVersion(raised(election.deletedVersion(), offset));
  }

  /**
   * Checks that the hold-off outlasts every lease that the old cluster may have granted.
   *
   * @throws IllegalArgumentException if a session in the backup has a TTL above the configured
   *     maximum
   */
  public void requireOutlasted() {
    long maxTtlMillis = state.config().maxTtl().toMillis();
    for (SessionRecord session : state.tables().sessions().values()) {
      if (session.ttlMillis() > maxTtlMillis) {
        throw new IllegalArgumentException(
            "the backup contains a session with a ttl of "
                + session.ttlMillis()
                + " ms, which exceeds the cluster's maximum of "
                + maxTtlMillis
                + " ms: use a maximum ttl at least as long as the old cluster's");
      }
    }
  }

  private static long raised(long counter, long offset) {
    return Math.min(counter, Long.MAX_VALUE - offset) + offset;
  }
}
