package dev.incumbent.lab.bench.jobs;

import java.util.List;

/** A scheduler that {@code bench jobs} measures, with the tables that its users create. */
enum ComparedScheduler {
  INCUMBENT("incumbent", "defaults", JobsReplica.STEP_TABLE, List.of(JobsReplica.class.getName())),
  SHEDLOCK(
      "shedlock",
      "Spring's scheduler; locks held for at least and at most 18 s, by the database's clock",
      "CREATE TABLE shedlock (name varchar(64) PRIMARY KEY, lock_until timestamp NOT NULL,"
          + " locked_at timestamp NOT NULL, locked_by varchar(255) NOT NULL)",
      List.of("dev.incumbent.lab.peers.ShedLockReplica")),
  DB_SCHEDULER(
      "db-scheduler",
      "defaults: polls every 10 s; a run is dead after 30 min without a heartbeat",
      Tables.DB_SCHEDULER,
      List.of("dev.incumbent.lab.peers.DbSchedulerReplica")),
  DB_SCHEDULER_TUNED(
      "db-scheduler-tuned",
      "polls every second; a run is dead after 5 s without a heartbeat",
      Tables.DB_SCHEDULER,
      List.of("dev.incumbent.lab.peers.DbSchedulerReplica", "tuned"));

  private static final class Tables {
    static final String DB_SCHEDULER =
        """
        CREATE TABLE scheduled_tasks (
          task_name text, task_instance text, PRIMARY KEY (task_name, task_instance),
          execution_time timestamptz NOT NULL, picked boolean NOT NULL, version bigint NOT NULL,
          task_data bytea, picked_by text, priority smallint, consecutive_failures int,
          last_success timestamptz, last_failure timestamptz, last_heartbeat timestamptz);
        CREATE INDEX ON scheduled_tasks (execution_time);
        CREATE INDEX ON scheduled_tasks (last_heartbeat)
        """;
  }

  final String label;
  final String settings;
  final String tables;
  final String mainClass;
  final String variant;

  ComparedScheduler(String label, String settings, String tables, List<String> mainAndArgs) {
    this.label = label;
    this.settings = settings;
    this.tables = tables;
    this.mainClass = mainAndArgs.get(0);
    this.variant = mainAndArgs.size() > 1 ? mainAndArgs.get(1) : "default";
  }
}
