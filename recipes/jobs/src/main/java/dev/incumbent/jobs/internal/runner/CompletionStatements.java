package dev.incumbent.jobs.internal.runner;

import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.internal.SqlFence;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.table.JobTable;
import java.util.List;

/**
 * {@link JobTable#complete} on PostgreSQL, as SQL for another process. It raises an error unless
 * the transaction is fenced and the attempt is still running (J-5). A transaction that its
 * application never commits would block the write of the failure, so it is ended.
 */
final class CompletionStatements {
  /** The arguments are in a setting, because {@code pg_stat_statements} keeps each text of a DO. */
  private static final String ARGUMENTS =
      "UPDATE {table} SET state = state"
          + " WHERE (SELECT set_config('incumbent.completion', '{arguments}', true)) IS NULL";

  private static final String COMPLETE =
      """
      DO $incumbent$ DECLARE
        arguments text = NULLIF(current_setting('incumbent.completion', true), '');
        wanted_run bigint = split_part(arguments, ' ', 2);
        wanted_token bigint = split_part(arguments, ' ', 3);
        wanted_attempt int = split_part(arguments, ' ', 4);
        wanted_job text = split_part(arguments, ' ', 5);
        completed text;
      BEGIN
        IF (current_setting('{setting}', true) = split_part(arguments, ' ', 1)) IS NOT TRUE THEN
          RAISE 'This transaction is not fenced. Call fence before complete.' USING ERRCODE = '25P01';
        END IF;
        INSERT INTO {table} AS r (run, job) VALUES (wanted_run, wanted_job)
          ON CONFLICT (run, job) DO UPDATE
          SET state = 'succeeded', finished_at = GREATEST(r.started_at, {now}), retry_at = NULL
          WHERE r.state = 'running' AND r.token = wanted_token AND r.attempts = wanted_attempt
          RETURNING state INTO completed;
        IF completed IS NULL THEN
          RAISE USING ERRCODE = 'IN002', MESSAGE =
            'Attempt ' || wanted_attempt || ' of job ' || wanted_job || ' was cancelled or has ended.';
        END IF;
        PERFORM set_config('idle_in_transaction_session_timeout', CAST(LEAST(15000, NULLIF(CAST(
          1000 * EXTRACT(EPOCH FROM CAST(current_setting('idle_in_transaction_session_timeout')
          AS interval)) AS bigint), 0)) AS text), true);
      END $incumbent$\
      """
          .replace("{setting}", SqlFence.SETTING);

  private CompletionStatements() {}

  static List<String> of(JobTable table, RunRecord run, GrantId grant) {
    // The name becomes part of the SQL, so it is validated again.
    String job = JobDefinition.onRequest(run.job()).name();
    String arguments =
        grant + " " + run.number() + " " + run.token() + " " + run.attempts() + " " + job;
    return List.of(table.sql(ARGUMENTS).replace("{arguments}", arguments), table.sql(COMPLETE));
  }
}
