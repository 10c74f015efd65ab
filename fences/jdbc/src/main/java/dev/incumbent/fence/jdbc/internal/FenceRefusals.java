package dev.incumbent.fence.jdbc.internal;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.TokenSpace;
import java.sql.SQLException;
import java.util.Optional;

/** The failures that the fence reports. */
public final class FenceRefusals {
  public static final String NAME_THE_SCHEMA =
      "set the schema of the fence table with the builder's schema(...), or with"
          + " incumbent.schema in Spring Boot";

  public static final String KEEP_THE_IDLE_TIMEOUT =
      "set keepIdleTimeout(true) on the builder, or incumbent.keep-idle-timeout=true in"
          + " Spring Boot";

  public static final String OPT_OUT =
      "If a stale leader can safely run it, use @Unfenced in Spring Boot, or"
          + " FencedDataSource.withoutFence(...) or unfenced()";

  private static final String ROUTING =
      " If the data source routes its connections, this one may have reached a database without"
          + " the leader's claim. With read replicas, route a leader to the primary. With separate"
          + " databases, fence only one of them (incumbent.data-source in Spring Boot).";

  private static final String STANDBY =
      "The connection is to a standby (a read replica), which can lack the previous leader's"
          + " writes. Under a lock, job or leadership, read from the primary: route to it while"
          + " CurrentLeadership.find() is present (docs/guides/spring.md#read-replicas).";

  private FenceRefusals() {}

  public static Failure missing(String scope) {
    return FenceState.missing(
        scope,
        "row in " + FenceTable.NAME,
        "stop former leaders, then run `incumbent fence create` for this scope. In Spring Boot,"
            + " restart with incumbent.create-tables=true or run the migration's SQL again. In"
            + " Java, call create() (and createScope(…) for a JdbcFence)");
  }

  /**
   * Rejects an election that would use the row of {@link FenceTable#ANY_SCOPE} as its own. The
   * usual advice for a row of another token space, a move, would ruin this row's purpose.
   */
  public static void requireUnreserved(FenceRecord row, TokenSpace space) {
    if (row.space().equals(FenceTable.ANY_SPACE) && !space.equals(FenceTable.ANY_SPACE)) {
      throw new Failure(
              FailureCode.REJECTED,
              "the fence scope '*' is reserved: that row of incumbent_fence allows elections to create"
                  + " their own. Rename the election '*', or give its fence another scope",
              FenceTable.ANY_SCOPE,
              "another scope")
          .toException();
    }
  }

  /** A leader writes through a data source whose fence it did not claim. */
  public static Failure unclaimed(ElectionName election) {
    return new Failure(
        FailureCode.REJECTED,
        "the leader of election '"
            + election.value()
            + "' has not claimed the fence of the data source that it writes through: register"
            + " it with fencedBy(dataSource.fence()), or use unfenced() for work that needs no"
            + " fence. If it is already registered, its row in incumbent_fence has been deleted:"
            + " restart this replica",
        election.value(),
        "an election whose candidates claim this fence");
  }

  /** Adds routing as a possible cause of a row that lacks the writer's claim. */
  public static Failure orRouted(Failure failure) {
    return new Failure(
        failure.code(), failure.message() + "." + ROUTING, failure.value(), failure.allowed());
  }

  /** A standby has not received the writer's claim yet. */
  public static Failure standby() {
    return new Failure(FailureCode.REJECTED, STANDBY, "a standby", "the primary");
  }

  /** A standby cannot lock the row. The SQL state stays, because it also signals a failover. */
  public static SQLException standby(SQLException error) {
    return reworded(error, STANDBY + " The fence's check failed with: " + error.getMessage());
  }

  /** The database does not allow an autocommit statement in the fence's transaction. */
  public static SQLException needsAutocommit(SQLException error) {
    String cause = "The fence runs this statement in a transaction, which the database rejects. ";
    return reworded(error, cause + OPT_OUT + ". It failed with: " + error.getMessage());
  }

  private static SQLException reworded(SQLException error, String message) {
    SQLException explained = new SQLException(message, error.getSQLState(), error.getErrorCode());
    // Not its cause, because frameworks and the health report only the root cause.
    explained.addSuppressed(error);
    return explained;
  }

  /** A write's connection does not find the table. */
  public static Failure noTable(Optional<String> schema) {
    String create =
        "create the table with the migration, `incumbent fence create`, create(), or"
            + " incumbent.create-tables=true in Spring Boot.";
    String message =
        schema.isPresent()
            ? "Schema '" + schema.get() + "' has no table incumbent_fence: " + create
            : "The connection's current schema has no table incumbent_fence. If the application"
                + " switches schemas (Connection.setSchema), "
                + NAME_THE_SCHEMA
                + ". Otherwise "
                + create;
    return new Failure(
        FailureCode.REJECTED, message + ROUTING, FenceTable.NAME, "a table that exists");
  }

  /** A write's connection resolves to a different table than the one that was claimed. */
  public static Failure otherTable(String found, String claimed) {
    String message =
        "The connection uses the table incumbent_fence of schema '%s', but claims use that of"
            + " schema '%s'. To switch schemas (Connection.setSchema), %s.";
    return new Failure(
        FailureCode.REJECTED,
        message.formatted(found, claimed, NAME_THE_SCHEMA) + ROUTING,
        found,
        claimed);
  }

  public static Failure secondLeadership(FencedWriter first, FencedWriter second) {
    return unfenceable(
        second,
        "it already belongs to the leadership of %s with token %s"
            .formatted(first.space(), first.token()));
  }

  /** Returns a new exception for a later call of a transaction that was refused for this reason. */
  public static Exception repeat(Exception refusal) {
    if (refusal instanceof SQLException e) {
      String message = "the transaction was rolled back: " + e.getMessage();
      return new SQLException(message, e.getSQLState(), e.getErrorCode(), e);
    }
    RuntimeException again = ((IncumbentException) refusal).failure().toException();
    again.initCause(refusal);
    return again;
  }

  public static Failure snapshotBeforeClaim(FencedWriter writer) {
    return unfenceable(
        writer, "its snapshot is older than the claim and can miss the previous leader's writes");
  }

  public static Failure begunByCommand(FencedWriter writer) {
    return unfenceable(
        writer, "it was opened by a BEGIN command or SET autocommit, not by setAutoCommit(false)");
  }

  public static Failure isolationChange() {
    return new Failure(
        FailureCode.REJECTED,
        "On this database, a change of the isolation level commits the leader's open transaction."
            + " Set the level before the transaction's first statement.",
        "a change of the isolation level",
        "a change between transactions");
  }

  private static Failure unfenceable(FencedWriter writer, String reason) {
    String message =
        "The leader of %s with token %s cannot use the transaction that is open on this connection:"
            + " %s. Run the leader's work in a new transaction.";
    return new Failure(
        FailureCode.REJECTED,
        message.formatted(writer.space(), writer.token(), reason),
        writer.token().toString(),
        "a new transaction");
  }

  public static OutcomeUnknownException setUpUnknown(String scope, SQLException cause) {
    return new OutcomeUnknownException(
        new Failure(
            FailureCode.OUTCOME_UNKNOWN,
            "the setup of fence scope '"
                + scope
                + "' may or may not have been committed ("
                + cause.getMessage()
                + "): repeat the call",
            scope,
            ""),
        cause);
  }
}
