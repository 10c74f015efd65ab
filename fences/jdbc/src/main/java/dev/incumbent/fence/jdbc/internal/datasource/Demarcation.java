package dev.incumbent.fence.jdbc.internal.datasource;

/** What starts and ends a {@link ConnectionTransaction}. */
enum Demarcation {
  /** Calls of the JDBC API. */
  JDBC,
  /** A {@code BEGIN} statement in autocommit mode, which the driver does not know about. */
  BEGIN_COMMAND,
  /** The fence itself, around a batch, a script or another call in autocommit mode. */
  ONE_CALL,
  /** The same, around a single data statement. */
  ONE_STATEMENT;

  boolean isOfFence() {
    return this == ONE_CALL || this == ONE_STATEMENT;
  }
}
