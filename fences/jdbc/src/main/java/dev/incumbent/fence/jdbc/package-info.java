/**
 * A fence in a SQL database, checked inside the application's own transaction. Start with {@link
 * dev.incumbent.fence.jdbc.FencedDataSource}, or with {@link dev.incumbent.fence.jdbc.JdbcFence}
 * for explicit transactions.
 *
 * <p>The implementation is one package, so that its helpers need not be public. Its parts are:
 *
 * <ul>
 *   <li><b>The check.</b> {@code FenceRowCheck} locks the fence row and compares it with a {@code
 *       FencedWriter}. {@code FencedTransaction} covers the steps from there to the commit, and
 *       {@code GuardedConnection} keeps a {@code SqlWork} from ending the transaction early.
 *   <li><b>The data source.</b> {@code FencedConnection} finds each statement's leaderships ({@code
 *       NestedWriters}, {@code FenceOptOut}, {@code BoundDataSource}), and {@code
 *       ConnectionTransaction} tracks the state of its transaction. {@code ElectionRows} selects
 *       the rows to lock, {@code SqlCommands} recognizes SQL that affects a transaction, and {@code
 *       AuditedStatements} reports to audits.
 *   <li><b>Claims and moves.</b> {@code ChangeRun} applies a {@code FenceChange} within a deadline:
 *       {@code ChangeAttempt} updates the row, while {@code HolderEviction} terminates the sessions
 *       that block it. {@code ClaimSurvey} finds out which sessions a claim may terminate, and
 *       {@code ClaimReservation} keeps connections for claims.
 *   <li><b>Database failover.</b> {@code FailoverWatch} aborts a {@code WatchedConnection} whose
 *       server has been replaced, according to {@code PrimaryProbe} and {@code ServerIdentities}.
 *   <li><b>SQL.</b> {@code FenceTable} has the common statements, and each {@code FenceDialect}
 *       those of one database. {@code FenceStatements} has the check for clients in other
 *       languages. {@code SqlStates} classifies errors, and {@code FenceRefusals} has the messages.
 *   <li><b>Protected tables.</b> {@code TableProtection} generates PostgreSQL triggers from {@code
 *       ProtectionSql}, and {@code ProtectedTable} reads them from the catalog.
 *   <li><b>Pools and drivers.</b> {@code BorrowedConnection} returns connections in a clean state,
 *       and {@code LeaderConnections} aborts those of abandoned work. {@code UnnamedStatements},
 *       {@code HikariPools} and {@code DruidWall} each handle one driver or pool.
 *   <li><b>Setup.</b> {@code JdbcFenceConfig} configures a fence, and {@code JdbcFenceProvider}
 *       opens one by URL. {@code FenceDatabase} holds what all scopes of a fence share.
 * </ul>
 */
@NullMarked
package dev.incumbent.fence.jdbc;

import org.jspecify.annotations.NullMarked;
