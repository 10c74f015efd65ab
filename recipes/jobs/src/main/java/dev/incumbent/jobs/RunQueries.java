package dev.incumbent.jobs;

import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.jobs.internal.table.RecentRuns;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jetbrains.annotations.ApiStatus;

/**
 * Searches the jobs' histories for the dashboard and the command line. The database filters and
 * limits each result. Errors and threads are as for {@link JobStore}.
 */
@ApiStatus.Internal
public record RunQueries(JobStore store) {
  private static final String SELECT = "SELECT " + JobTable.RUN_COLUMNS + " FROM ";
  private static final String FAILURE = "r.state IN ('failed', 'unknown', 'missed')";

  private static final String TIMED_OUT = "timed out";

  /** More than an alphabet has, and well below SQLite's limit on nested calls. */
  private static final int MAX_FOLDED_LETTERS = 48;

  private static final int CONDITIONS_PER_QUERY = 50;

  /** The job's runs back to the one with this number, from 1; newest first. */
  public List<RunRecord> since(String job, long number, int limit) {
    var _ = store.get(job);
    String runs = "{table} r WHERE job = ? AND run >= ? ORDER BY run DESC LIMIT ?";
    return select(runs, job, number, limit);
  }

  /** The newest runs of each of these jobs, or of all if none is named; newest first. */
  public List<RunRecord> recent(List<String> jobs, int limit) {
    return store.read(new RecentRuns(jobs, limit));
  }

  /**
   * The job's failed, unknown and missed runs before the one with this number, and its oldest run;
   * newest first.
   */
  public List<RunRecord> failuresBefore(String job, long number, int limit) {
    String runs =
        "{table} r WHERE job = ? AND run < ?"
            + " AND (%s OR run = (SELECT MIN(run) FROM {table} WHERE job = ? AND run > 0))"
            + " ORDER BY run DESC LIMIT ?";
    return select(runs.formatted(FAILURE), job, number, job, limit);
  }

  /**
   * The newest failed, unknown and missed runs of all jobs, in one scan of the table.
   *
   * @param prefix of the job's name, in any case
   * @param text is in the job's name, the replica's name, the stored error or the {@linkplain
   *     #resultWords result}, in any case
   */
  public List<RunRecord> failures(String prefix, String text, int limit) {
    String found =
        Stream.of("job", "runner", "detail", "r.state")
            .map(column -> like(column, text))
            .collect(Collectors.joining(" OR "));
    if (TIMED_OUT.contains(text.toLowerCase(Locale.ROOT))) {
      found += " OR detail LIKE '" + JobCodec.TIMED_OUT + "%'";
    }
    String runs =
        "{table} r WHERE %s AND %s AND (%s) ORDER BY started_at DESC, job, run DESC LIMIT ?"
            .formatted(FAILURE, like("job", prefix), found);
    String part = "%" + escape(text) + "%";
    return select(runs, escape(prefix) + "%", part, part, part, part, limit);
  }

  /** The words by which a search finds a run's result, one phrase on each line. */
  public static String resultWords(JobSummary.Outcome run) {
    return run.result().replace('-', ' ')
        + (run.error().startsWith(JobCodec.TIMED_OUT) ? "\n" + TIMED_OUT : "");
  }

  /**
   * Compares a column with a parameter that contains this text, in any case. On SQLite, and in
   * PostgreSQL's C locale, {@code LOWER} knows only ASCII, so the text's other letters are replaced
   * one by one. They need no quoting. A backslash as the escape would depend on MySQL's {@code
   * sql_mode}.
   */
  private static String like(String column, String text) {
    int[] capitals =
        text.codePoints()
            .map(it ->
                Character.toLowerCase(Character.toUpperCase(it)) == it
                    ? Character.toUpperCase(it)
                    : it)
            .filter(it -> it > 0x7f && it != Character.toLowerCase(it))
            .distinct()
            .limit(MAX_FOLDED_LETTERS)
            .toArray();
    String folded = "%s";
    for (int it : capitals) {
      folded = "REPLACE(%s, '%c', '%c')".formatted(folded, it, Character.toLowerCase(it));
    }
    return "LOWER(%s) LIKE LOWER(%s) ESCAPE '!'"
        .formatted(folded.formatted(column), folded.formatted("?"));
  }

  /** PostgreSQL rejects NUL. No stored text has a control character. */
  private static String escape(String text) {
    return text.replaceAll("[!%_]", "!$0").replace('\0', ' ');
  }

  /**
   * The active and successful runs for the instants of these failures. Compares whole seconds, as
   * {@code jobs history} prints them.
   */
  public List<RunRecord> repeats(List<RunRecord> failures) {
    List<RunRecord> byJob = failures.stream().sorted(Comparator.comparing(RunRecord::job)).toList();
    return store.read((table, connection) -> {
      List<RunRecord> repeats = new ArrayList<>();
      for (var part : byJob.stream().gather(Gatherers.windowFixed(CONDITIONS_PER_QUERY)).toList()) {
        List<Object> values = new ArrayList<>(part.stream().map(RunRecord::job).toList());
        for (RunRecord it : part) {
          values.add(it.job());
          values.add(it.scheduledFor().getEpochSecond() * 1_000);
          values.add(lastInstant(it).getEpochSecond() * 1_000 + 999);
        }
        String instants = "(job = ? AND scheduled_for BETWEEN ? AND ?)";
        String query =
            (SELECT + "{table} r WHERE job IN (%s) AND run > 0 AND NOT (%s) AND (%s)")
                .formatted(
                    repeat(part.size(), ", ", "?"), FAILURE, repeat(part.size(), " OR ", instants));
        repeats.addAll(table.runs(connection, query, values.toArray()));
      }
      return repeats;
    });
  }

  /** The last instant of a missed series; for any other entry, its only one. */
  public static Instant lastInstant(RunRecord run) {
    return run.state() == RunState.MISSED
        ? JobCodec.lastMissed(run.detail()).orElse(run.scheduledFor())
        : run.scheduledFor();
  }

  /** The oldest run of each job that has lost earlier ones. */
  public List<RunRecord> oldest() {
    return select(
        "(SELECT job, MIN(run) AS run FROM {table} WHERE run > 0 GROUP BY job HAVING MIN(run) > 1) o"
            + " JOIN {table} r ON r.run = o.run AND r.job = o.job");
  }

  private static String repeat(int times, String separator, String sql) {
    return String.join(separator, Collections.nCopies(times, sql));
  }

  private List<RunRecord> select(String from, Object... values) {
    return store.read((table, connection) -> table.runs(connection, SELECT + from, values));
  }
}
