package dev.incumbent.monitor.read;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.output.Output;
import dev.incumbent.spi.Secrets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/**
 * The latest state of a coordinator's elections. It only reads, and never presents an outdated
 * state as current.
 *
 * <p>It keeps only the last complete read, already parsed, so a request pays for no schedule.
 *
 * <p>Threads: one thread calls {@link #refresh}; any may call {@link #overview}, which never
 * blocks.
 *
 * <p>It notices a dead leader whose clock was ahead after watching it for a TTL. A single {@code
 * list} or {@code show} cannot.
 */
public final class ElectionMonitor {
  private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

  /** How much longer than the interval a refresh may take before its predecessor is outdated. */
  public static final Duration SLOW_READ = Duration.ofSeconds(30);

  private static final int PAGE = 1_000;

  /**
   * The elections, or why they are not known.
   *
   * @param report of the last complete read, which is outdated if there is a problem
   * @param unreadable the entries that the report lacks, with their causes
   */
  public record Overview(
      Optional<HealthReport> report, Optional<String> problem, Map<String, String> unreadable) {
    public Overview(Optional<HealthReport> report, Optional<String> problem) {
      this(report, problem, Map.of());
    }
  }

  private record Refreshed(Overview overview, long atNanos) {}

  private final Coordinator coordinator;
  private final String prefix;
  private final Duration maxAge;
  private volatile Refreshed latest =
      new Refreshed(
          new Overview(Optional.empty(), Optional.of("the elections have not been read yet")), 0);

  /**
   * @param maxAge after which a state is outdated, because the next refresh has not finished
   */
  public ElectionMonitor(Coordinator coordinator, String prefix, Duration maxAge) {
    this.coordinator = coordinator;
    this.prefix = prefix;
    this.maxAge = maxAge;
  }

  /** Rejects an {@code --interval} between two refreshes that is too short. */
  public static void requireInterval(Duration interval) {
    if (interval.compareTo(MIN_INTERVAL) < 0) {
      throw new IllegalArgumentException(
          "--interval '" + interval.toMillis() + "ms' is too short: allowed 100ms or more");
    }
  }

  /** Reads and judges all elections; blocks until that has succeeded or failed. */
  public Overview refresh() {
    Instant start = Instant.now();
    Overview overview;
    try {
      var pages = readAll(coordinator, prefix, Freshness.LINEARIZABLE);
      List<Elections.Listed> all =
          pages.stream().flatMap(it -> it.value().elections().stream()).toList();
      Map<String, String> unreadable = unreadable(pages);
      HealthReport last = latest.overview().report().orElse(HealthReport.EMPTY);
      HealthReport report =
          last.next(all, start, name -> name.startsWith(prefix) && !unreadable.containsKey(name));
      overview = new Overview(Optional.of(report), Optional.empty(), unreadable);
    } catch (CompletionException | DateTimeException | ArithmeticException e) {
      // A record with a time that is out of range must not end the exporter.
      overview = unknown(String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage()));
    }
    latest = new Refreshed(overview, System.nanoTime());
    return overview;
  }

  /**
   * Every page of the elections whose names start with {@code prefix}.
   *
   * @throws CompletionException if a read fails
   */
  private static List<Read<Elections.Page>> readAll(
      Coordinator coordinator, String prefix, Freshness freshness) {
    List<Read<Elections.Page>> pages = new ArrayList<>();
    String after = "";
    while (true) {
      Read<Elections.Page> read =
          coordinator.elections().list(prefix, after, PAGE, freshness).join();
      pages.add(read);
      List<Elections.Listed> page = read.value().elections();
      if (!read.value().more() || page.isEmpty()) {
        return pages;
      }
      after = page.getLast().view().election().value();
    }
  }

  /** The causes for the unreadable entries of these pages, in order of name. */
  public static Map<String, String> unreadable(List<Read<Elections.Page>> pages) {
    Map<String, String> causes = new TreeMap<>();
    for (Read<Elections.Page> page : pages) {
      page.value().unreadable().forEach((name, it) -> causes.put(name.value(), Secrets.mask(it)));
    }
    return causes;
  }

  /** Reads every page for a command, and warns of each unreadable entry. */
  public static List<Read<Elections.Page>> readAll(
      Coordinator coordinator, String prefix, Freshness freshness, Output output) {
    var pages = readAll(coordinator, prefix, freshness);
    unreadable(pages)
        .forEach((name, it) ->
            output.warn("'" + name + "' is left out: " + it.replaceAll("\\p{Cc}", " ")));
    return pages;
  }

  /** The result of the last refresh, unless it is outdated or the coordinator has failed since. */
  public Overview overview() {
    Refreshed last = latest;
    CoordinatorHealth health = coordinator.health();
    if (health.state() != CoordinatorHealth.State.AVAILABLE) {
      return unknown(health.why());
    }
    boolean outdated = System.nanoTime() - last.atNanos() > maxAge.toNanos();
    return outdated && last.overview().problem().isEmpty()
        ? unknown("reading the elections takes too long")
        : last.overview();
  }

  private Overview unknown(String problem) {
    return new Overview(latest.overview().report(), Optional.of(Secrets.mask(problem)));
  }
}
