package dev.incumbent.lab.bench.jobs;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.harness.JobWorkload;
import java.time.Instant;

/**
 * Checks one scheduler by the rows committed in its database, for the instants from {@code from} up
 * to but excluding {@code to}.
 *
 * <p>A doubled effect is a second row for one job and instant, and a missed run is an instant
 * without a row. A stale commit was committed although a later run of the same job had started.
 * Lateness is the time from an instant to the start of its first run that committed. Missed runs
 * are not in it. Resumed after is the time from a kill to the next start of each job that it cut
 * short. For ShedLock, that is the job's next instant.
 */
record EffectQueries(BenchDatabase server, String database, Instant from, Instant to) {
  long due() {
    return new JobWorkload("", false)
            .jobs().stream()
                .mapToLong(job ->
                    job.instantAt(to.minusSeconds(1)).getEpochSecond()
                        - job.instantAt(from.minusSeconds(1)).getEpochSecond())
                .sum()
        / JobWorkload.PERIOD_SECONDS;
  }

  long missed() {
    return due() - count("SELECT count(DISTINCT (job, instant))" + effects());
  }

  /** Effects beyond the first of their instant. */
  long doubled() {
    return count("SELECT count(*) - count(DISTINCT (job, instant))" + effects());
  }

  /** Effects that were committed although a later run of their job had started meanwhile. */
  long stale() {
    return count(
        "SELECT count(*)"
            + effects()
            + " AND EXISTS (SELECT FROM effect later WHERE later.job = e.job"
            + " AND later.started > e.started AND later.started < e.finished)");
  }

  /** From each instant to the start of its first run that committed. */
  Figure lateness() {
    Figure figure = Figure.millis();
    server
        .numbers(
            database,
            "SELECT (extract(epoch FROM min(started)) - instant) * 1000"
                + effects()
                + " GROUP BY job, instant")
        .forEach(figure::add);
    return figure;
  }

  /** The number of the control job's writes that follow a write with a larger token. */
  long staleSteps(boolean fenced) {
    return count(
        ("SELECT count(*) FROM (SELECT token, max(token) OVER (ORDER BY id) AS newest FROM step"
                + " WHERE fenced = %b) steps WHERE token < newest")
            .formatted(fenced));
  }

  private String effects() {
    return " FROM effect e WHERE instant >= "
        + from.getEpochSecond()
        + " AND instant < "
        + to.getEpochSecond();
  }

  private long count(String query) {
    return (long) server.number(database, query);
  }
}
