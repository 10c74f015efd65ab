package dev.incumbent.fence.jdbc.internal.check;

import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.internal.claims.FenceDatabase;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.IdleRule;
import dev.incumbent.fence.jdbc.internal.dialects.FenceQueue;
import dev.incumbent.fence.jdbc.internal.dialects.H2FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.MysqlFenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.PostgresFenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.SqliteFenceDialect;
import dev.incumbent.fencing.internal.SqlFence;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The locks of {@link FenceDialect#hold}, as SQL for drivers in other languages. It has no
 * character that a driver could take for a placeholder, so the scope is written in hexadecimal.
 */
public final class FenceStatements {
  /**
   * {@code pg_stat_statements} keeps an entry for each text of a {@code DO}, so its arguments are
   * in a setting. The setting is local to the transaction, so it is missing in autocommit mode.
   * Unlike {@code SELECT}, an update of no rows has no result set.
   */
  private static final List<String> POSTGRES =
      List.of(
          "UPDATE {table} SET claimed_at = claimed_at WHERE (SELECT set_config('incumbent.check',"
              + " '{scope} {token} {grant} {idle}', true)) IS NULL",
          """
          DO $incumbent$ DECLARE
            arguments text = current_setting('incumbent.check', true);
            wanted text = convert_from(decode(split_part(arguments, ' ', 1), 'hex'), 'UTF8');
            wanted_token bigint = NULLIF(split_part(arguments, ' ', 2), '');
            wanted_grant text = split_part(arguments, ' ', 3);
          BEGIN
            IF wanted_token IS NULL THEN
              RAISE 'The fence cannot hold in autocommit mode. Start a transaction first.'
                USING ERRCODE = '25P01';
            END IF;
            PERFORM {queue}, set_config('incumbent.check', '', true),
                set_config('incumbent.grant_id', grant_id, true),
                set_config('incumbent.scope', scope, true), set_config('{setting}', grant_id, true)
              FROM {table} WHERE scope = wanted AND token = wanted_token AND grant_id = wanted_grant
              FOR SHARE;
            IF NOT FOUND THEN
              RAISE USING ERRCODE = 'IN002',
                MESSAGE = 'The grant with token ' || wanted_token || ' is stale. Stop the work.';
            ELSIF NOT ({evictable}) THEN
              PERFORM set_config('idle_in_transaction_session_timeout', CAST(LEAST(
                GREATEST(CAST(split_part(arguments, ' ', 4) AS bigint), {minimum}), NULLIF(CAST(
                1000 * EXTRACT(EPOCH FROM CAST(current_setting('idle_in_transaction_session_timeout')
                AS interval)) AS bigint), 0)) AS text), true);
            END IF;
          END $incumbent$\
          """);

  /** MySQL has no conditional SIGNAL outside a routine, so an invalid setting raises the error. */
  private static final List<String> MYSQL =
      List.of(
          "SAVEPOINT incumbent_fence_requires_a_transaction",
          "{latest}SELECT COUNT(*) INTO @incumbent_fenced FROM {table} WHERE scope = X'{scope}'"
              + " AND token = {token} AND grant_id = '{grant}' LOCK IN SHARE MODE",
          "RELEASE SAVEPOINT incumbent_fence_requires_a_transaction",
          "SET SESSION sql_mode = IF(@incumbent_fenced = 1 AND "
              + MysqlFenceDialect.IS_WRITABLE
              + ", @@SESSION.sql_mode,"
              + " 'The grant with token {token} is stale or the server is read-only. Roll back.')");

  /** Inserts nothing, but gives the transaction the id by which a claim finds its session. */
  private static final String MARIADB_GET_ID =
      "{latest}INSERT IGNORE INTO {table} SELECT * FROM {table} WHERE scope = X'{scope}'";

  private static final List<String> MARIADB =
      Stream.concat(Stream.of(MARIADB_GET_ID), MYSQL.stream()).toList();

  /**
   * Locks a row that was claimed after the snapshot. Error 1020 would end the transaction instead,
   * and leave a connection in autocommit mode, where {@link #MYSQL_ABORT} has no effect.
   */
  private static final String MARIADB_LATEST = "SET STATEMENT innodb_snapshot_isolation = OFF FOR ";

  private static final List<String> POSTGRES_ABORT =
      List.of(
          """
          DO $incumbent$ BEGIN
            RAISE 'The transaction is not fenced. Roll back.' USING ERRCODE = 'IN002';
          END $incumbent$\
          """);

  /**
   * A plain rollback would let later writes commit. In autocommit mode the release fails, so that
   * no transaction is left open.
   */
  private static final List<String> MYSQL_ABORT =
      List.of(
          "SAVEPOINT incumbent_fence_requires_a_transaction",
          "RELEASE SAVEPOINT incumbent_fence_requires_a_transaction",
          "ROLLBACK",
          "START TRANSACTION READ ONLY");

  /** MySQL can prepare neither a savepoint nor {@code START TRANSACTION}. */
  private static final List<String> MYSQL_ABORT_PREPARED =
      List.of("ROLLBACK AND NO CHAIN", "SET TRANSACTION READ ONLY", "ROLLBACK AND CHAIN");

  private FenceStatements() {}

  public static Optional<SqlFence.Check> find(
      FenceDatabase database, String scope, Leadership leadership, Duration idleLimit) {
    FenceDialect dialect = database.dialects().known().orElse(null);
    SqlFence.Check template =
        switch (dialect) {
          case PostgresFenceDialect _ ->
              new SqlFence.Check("postgresql", POSTGRES, POSTGRES_ABORT, List.of());
          case MysqlFenceDialect it when it.isMariadb() ->
              new SqlFence.Check("mariadb", MARIADB, MYSQL_ABORT, List.of());
          case MysqlFenceDialect _ ->
              new SqlFence.Check("mysql", MYSQL, MYSQL_ABORT, MYSQL_ABORT_PREPARED);
          case H2FenceDialect _, SqliteFenceDialect _ -> null;
          case null -> null;
        };
    if (dialect == null || template == null) {
      return Optional.empty();
    }
    IdleRule rule = database.survey().idleRule();
    List<String> statements = new ArrayList<>();
    for (String statement : template.statements()) {
      statements.add(
          dialect
              .table()
              .sql(statement)
              .replace("{latest}", database.survey().hasSnapshotIsolation() ? MARIADB_LATEST : "")
              .replace("{queue}", FenceQueue.SHARED)
              .replace("{setting}", SqlFence.SETTING)
              .replace("{scope}", HexFormat.of().formatHex(scope.getBytes(StandardCharsets.UTF_8)))
              .replace("{token}", Long.toString(leadership.token().value()))
              .replace("{grant}", leadership.grant().toString())
              .replace("{evictable}", withoutColons(rule.unless()))
              .replace("{minimum}", withoutColons(rule.minimum()))
              .replace("{idle}", Long.toString(idleLimit.toMillis())));
    }
    return Optional.of(
        new SqlFence.Check(
            template.dialect(),
            List.copyOf(statements),
            template.abort(),
            template.abortPrepared()));
  }

  private static String withoutColons(String expression) {
    return expression.replaceAll("(\\d+)::oid", "CAST($1 AS oid)");
  }
}
