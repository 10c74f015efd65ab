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
 *       AuditedStatements} reports to audits. In autocommit mode, a statement is an {@code
 *       AutocommitCall} or a {@code StreamedQuery}.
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
 *       and {@code LeaderConnections} aborts those of abandoned work, unless their {@code
 *       ConnectionLoan} is over. {@code UnnamedStatements}, {@code HikariPools} and {@code
 *       DruidWall} each handle one driver or pool.
 *   <li><b>Setup.</b> {@code JdbcFenceConfig} configures a fence, and {@code JdbcFenceProvider}
 *       opens one by URL. {@code FenceDatabase} holds what all scopes of a fence share.
 * </ul>
 *
 * <p><b>Driver objects.</b> The fence does not see what a driver's own object does. You get one by
 * unwrapping to a class, by unwrapping a connection to a driver's type, or from a driver's own
 * method. Outside a leadership, any {@code unwrap} or {@code Array} leads to one, and so can an
 * {@code Array} that another library has wrapped.
 *
 * <p><b>Claims through PgBouncer.</b> To terminate a session, a claim needs two free server
 * connections. In transaction mode it also fails to if its {@code UPDATE} runs on another backend
 * than the statement that asked for its process id; the claim then waits for the idle timeout. That
 * is common when other clients keep the pooler busy.
 *
 * <p><b>Serializable claims.</b> PostgreSQL's claims switch their own transaction to READ
 * COMMITTED, because a serializable claim would cause serialization failures in other scopes. The
 * switch has no effect with {@code preferQueryMode=simple} or {@code prepareThreshold=-1}. There,
 * pass a READ COMMITTED data source to {@code claimsThrough}.
 *
 * <p><b>Further round trips.</b> A transaction that was already open costs one more read and a
 * second check, and each outer leadership one more check. MariaDB takes up to two more under {@code
 * sql_mode=ORACLE} and in Druid's pool. One more query identifies a connection's server: once for a
 * direct connection to PostgreSQL, and at most every 2 s behind a pooler and on MySQL and MariaDB.
 * Behind ProxySQL, and for read-only transactions behind PgBouncer, each transaction adds that
 * query.
 *
 * <p>On PostgreSQL, a leading {@code LOCK} adds one at READ COMMITTED. Above that level it adds
 * four, and each further one two. {@code getLargeObjectAPI()} adds a catalog query if the
 * connection was unwrapped in autocommit mode, as Jdbi's {@code PostgresPlugin} does for each
 * handle. On MySQL and MariaDB, an autocommit statement with warnings adds one.
 */
@NullMarked
package dev.incumbent.fence.jdbc;

import org.jspecify.annotations.NullMarked;
