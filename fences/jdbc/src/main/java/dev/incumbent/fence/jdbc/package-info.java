/**
 * A fence in a SQL database, checked inside the application's own transaction. Start with {@link
 * dev.incumbent.fence.jdbc.FencedDataSource}, or with {@link dev.incumbent.fence.jdbc.JdbcFence}
 * for explicit transactions.
 *
 * <p>The implementation is in the packages below {@code internal}. Each uses only later ones:
 *
 * <pre>
 * package      decides
 * datasource   when the application's statements and commits are checked
 * check        whether a token may commit, and what a failed commit means
 * claims       how a fence row is raised, and which sessions are terminated for it
 * connections  how a connection is borrowed and returned, and aborted after a failover
 * dialects     which SQL each database gets
 * drivers      how to call one driver, pooler or pool
 * </pre>
 *
 * <p>This package connects them. {@code FenceDatabase} holds what all scopes of a fence share, and
 * {@code ElectionRows} selects the rows that a data source locks. It also has the protected tables:
 * {@code TableProtection} generates PostgreSQL triggers from {@code ProtectionSql}, and {@code
 * ProtectedTable} reads them from the catalog.
 *
 * <p><b>Driver objects.</b> The fence does not see what a driver's own object does. You get one by
 * unwrapping to a class, by unwrapping a connection to a driver's type, or from a driver's own
 * method. Outside a leadership, any {@code unwrap} or {@code Array} leads to one, and so can an
 * {@code Array} that another library has wrapped.
 *
 * <p><b>Claims through PgBouncer.</b> To terminate a session, a claim needs two free server
 * connections. If the pooler is full, it waits for the idle timeout of one minute.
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
 *
 * <p>A task's check on PostgreSQL takes two more round trips on a connection's first use, with
 * several leaderships, in JTA, behind Pgpool-II, through an untested wrapper, and with the driver's
 * {@code autosave}, {@code preferQueryMode=simple} or {@code prepareThreshold=-1}. Otherwise it
 * runs in a subtransaction, which uses a second transaction id if the task has written.
 *
 * <p>In autocommit mode, a batch, a statement other than {@code SELECT}, {@code INSERT}, {@code
 * UPDATE}, {@code DELETE} and {@code REPLACE}, or one that starts with a comment costs two in all
 * on PostgreSQL, five on MariaDB, and six on MySQL and H2. A failed statement of {@code
 * FencedDataSource} adds one, except on PostgreSQL. There, each commit through an untested pool or
 * wrapper adds one. dynamic-datasource commits when the {@code DSTransactional} method ends, but
 * MyBatis commits after each statement there, so each pays the round trips of a transaction.
 *
 * <p>The CPU that a query costs in the client can be several times as much without a pool, if the
 * driver's result sets have interfaces beyond JDBC's, as pgjdbc's do.
 */
@NullMarked
package dev.incumbent.fence.jdbc;

import org.jspecify.annotations.NullMarked;
