package dev.incumbent.core.machine;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FenceRule;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The fenced key-value store. All keys of an election form one scope, and the grant acts as the
 * claim.
 *
 * <p>Guarantees: S-3. A write takes effect only with the token and grant id of the election's
 * latest grant, and only while that leadership lasts. The check and the effect are one command. A
 * writer whose token is above the latest grant is told to stop, because the coordinator must have
 * been rolled back. A withdrawn leadership may write until it ends, because its work is draining.
 *
 * <p>Not guaranteed: that a deleted key stays with its election. Another election can then create
 * it.
 */
final class KeyValues {
  private final StateTransaction transaction;

  KeyValues(StateTransaction transaction) {
    this.transaction = transaction;
  }

  OperationResult put(Operation.Put put) {
    Optional<Answer.Stored> stored = transaction.tables().keys().find(put.key());
    Optional<Failure> refused =
        RefusedResults.first(
            refusal(new KeyWriter(put.election(), put.token(), put.grant())),
            foreign(put.key(), stored, put.election()),
            compareFailed(put.key(), stored, put.ifVersion()));
    return refused.isPresent() ? RefusedResults.failed(refused.get()) : write(put, stored);
  }

  OperationResult delete(Operation.Delete delete) {
    Optional<Answer.Stored> stored = transaction.tables().keys().find(delete.key());
    Optional<Failure> refused =
        RefusedResults.first(
            refusal(new KeyWriter(delete.election(), delete.token(), delete.grant())),
            foreign(delete.key(), stored, delete.election()),
            missing(delete.key(), stored),
            compareFailed(delete.key(), stored, delete.ifVersion()));
    return refused.isPresent()
        ? RefusedResults.failed(refused.get())
        : remove(delete, stored.orElseThrow());
  }

  /** The leadership that a write presents. */
  private record KeyWriter(ElectionName election, FencingToken token, GrantId grant) {}

  private Optional<Failure> refusal(KeyWriter writer) {
    Optional<ElectionRecord> election = transaction.election(writer.election());
    if (election.isEmpty()) {
      return Optional.of(
          new Failure(
              FailureCode.NOT_FOUND,
              "there is no election '" + writer.election() + "'",
              writer.election().value(),
              ""));
    }
    Optional<Failure> stale = stale(writer, election.get());
    return stale.isPresent() || election.get().holder().isPresent() ? stale : lost(writer);
  }

  private static Optional<Failure> stale(KeyWriter writer, ElectionRecord election) {
    Optional<ElectionRecord.Claimed> claimed = election.lastGrant();
    long highWater = claimed.map(c -> c.token().value()).orElse(0L);
    String grant = claimed.map(c -> c.grant().toString()).orElse("");
    if (FenceRule.admits(highWater, grant, writer.token(), writer.grant())) {
      return Optional.empty();
    }
    String where = "election '" + election.name() + "'";
    if (highWater > writer.token().value()) {
      return Optional.of(Failure.staleToken(where, writer.token().value(), highWater));
    }
    if (highWater < writer.token().value()) {
      return Optional.of(rolledBack(where, writer.token().value(), highWater));
    }
    return Optional.of(otherGrant(where, writer, grant));
  }

  private static Failure otherGrant(String where, KeyWriter writer, String grant) {
    String token = writer.token().toString();
    return new Failure(
        FailureCode.STALE_TOKEN,
        "%s was claimed with token %s by grant %s, not by grant %s"
            .formatted(where, token, grant, writer.grant()),
        token,
        token);
  }

  private static Failure rolledBack(String where, long offered, long highWater) {
    return new Failure(
        FailureCode.LEADERSHIP_LOST,
        where
            + " was last granted with token "
            + highWater
            + ", which is lower than this leadership's token "
            + offered
            + ": the coordinator was rolled back to an earlier state. Stop leading and"
            + " rejoin the election",
        Long.toString(offered),
        Long.toString(highWater));
  }

  private static Optional<Failure> lost(KeyWriter writer) {
    return Optional.of(
        new Failure(
            FailureCode.LEADERSHIP_LOST,
            "the leadership of election '"
                + writer.election()
                + "' with token "
                + writer.token()
                + " has ended, and the election has no leader",
            writer.token().toString(),
            ""));
  }

  private static Optional<Failure> foreign(
      String key, Optional<Answer.Stored> stored, ElectionName election) {
    if (stored.isEmpty() || stored.get().election().equals(election)) {
      return Optional.empty();
    }
    String owner = "a write from election '" + stored.get().election() + "', which owns the key";
    return Optional.of(Failure.rejected("key", key, owner));
  }

  private static Optional<Failure> missing(String key, Optional<Answer.Stored> stored) {
    return stored.isPresent()
        ? Optional.empty()
        : Optional.of(new Failure(FailureCode.NOT_FOUND, "there is no key '" + key + "'", key, ""));
  }

  private static Optional<Failure> compareFailed(
      String key, Optional<Answer.Stored> stored, OptionalLong ifVersion) {
    long version = stored.map(Answer.Stored::version).orElse(0L);
    if (ifVersion.isEmpty() || ifVersion.getAsLong() == version) {
      return Optional.empty();
    }
    String actual = version == 0 ? "does not exist" : "has version " + version;
    return Optional.of(
        new Failure(
            FailureCode.COMPARE_FAILED,
            "key '" + key + "' " + actual + ", expected version " + ifVersion.getAsLong(),
            Long.toString(version),
            Long.toString(ifVersion.getAsLong())));
  }

  private OperationResult write(Operation.Put put, Optional<Answer.Stored> before) {
    ElectionRecord election = transaction.election(put.election()).orElseThrow();
    long version = before.map(Answer.Stored::version).orElse(election.deletedVersion()) + 1;
    transaction.putKey(
        put.key(), new Answer.Stored(put.value(), version, put.election(), put.token()));
    countBytes(
        put.value().length() - before.map(Answer.Stored::value).map(Bytes::length).orElse(0));
    return new OperationResult.Written(version);
  }

  private OperationResult remove(Operation.Delete delete, Answer.Stored before) {
    ElectionRecord election = transaction.election(delete.election()).orElseThrow();
    transaction.put(election.withDeletedVersion(before.version()));
    transaction.removeKey(delete.key());
    countBytes(-before.value().length());
    return new OperationResult.Written(before.version());
  }

  private void countBytes(int more) {
    transaction.set(
        transaction.totals().withStoredBytes(transaction.totals().storedBytes() + more));
  }
}
