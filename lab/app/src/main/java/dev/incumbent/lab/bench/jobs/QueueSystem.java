package dev.incumbent.lab.bench.jobs;

/** What {@code bench queue} compares. */
enum QueueSystem {
  INCUMBENT("incumbent", "1"),
  BATCHES("incumbent, batches of 20", "20"),
  DB_SCHEDULER("db-scheduler", "one-time"),
  DB_SCHEDULER_CUSTOM("db-scheduler, custom task", "custom");

  private static final String INCUMBENT_ROWS =
      """
      INSERT INTO incumbent_queue (job_key, job, aside, run_id, payload, scheduled_for, failures,
          interruptions, state, detail, schedule, schedule_since, slot, token, claim, changed_at, due)
        SELECT 'row-' || n, '%s', 0, n, '', t, 0, 0, 'none', '', '', 0, '-', 0, 0, t, t
          FROM generate_series(1, %s) n, floor(extract(epoch FROM now()) * 1000) t\
      """;
  private static final String PEER_ROWS =
      """
      INSERT INTO scheduled_tasks (task_instance, task_name, execution_time, picked, version)
        SELECT 'row-' || n, '%s', now(), false, 1 FROM generate_series(1, %s) n\
      """;

  final String label;

  /** The replica's second argument. */
  final String variant;

  QueueSystem(String label, String variant) {
    this.label = label;
    this.variant = variant;
  }

  boolean isIncumbent() {
    return this == INCUMBENT || this == BATCHES;
  }

  String table() {
    return isIncumbent() ? "incumbent_queue" : "scheduled_tasks";
  }

  /** A statement that adds due rows, as that many calls in one transaction would. */
  String insert(String job, int rows) {
    return (isIncumbent() ? INCUMBENT_ROWS : PEER_ROWS).formatted(job, rows);
  }
}
