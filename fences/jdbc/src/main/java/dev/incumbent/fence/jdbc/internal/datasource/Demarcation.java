package dev.incumbent.fence.jdbc.internal.datasource;

/** What starts and ends a {@link ConnectionTransaction}. */
enum Demarcation {
  /** Calls of the JDBC API. */
  JDBC,
  /** A {@code BEGIN} statement in autocommit mode, which the driver does not know about. */
  BEGIN_COMMAND,
  /** The fence itself, around a single data statement in autocommit mode. */
  ONE_STATEMENT
}
