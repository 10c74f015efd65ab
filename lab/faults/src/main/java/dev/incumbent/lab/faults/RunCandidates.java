package dev.incumbent.lab.faults;

import dev.incumbent.history.HistoryEvent;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The candidates that are {@code incumbent run} processes, and the command that they run. The
 * command's processes ({@code command.pl}) write heartbeats directly to a file, so the record does
 * not depend on the candidate.
 *
 * <p>Not thread-safe.
 *
 * <p>One of the command's two processes ignores SIGTERM. Faults hit only {@code run} itself, so its
 * watchdog must stop the command.
 */
final class RunCandidates {
  static final String ELECTION = "command";

  private static final String SCRIPT = "command.pl";
  static final Duration GRACE = Duration.ofMillis(300);

  private final Path directory;
  private final Path script;
  private final Duration ttl;
  private final List<String> incarnations = new ArrayList<>();

  RunCandidates(Path directory, Duration ttl) {
    this.directory = directory;
    this.script = directory.resolve(SCRIPT);
    this.ttl = ttl;
    try (InputStream in = RunCandidates.class.getResourceAsStream(SCRIPT)) {
      if (in == null) {
        throw new IOException("the resource " + SCRIPT + " is missing");
      }
      Files.copy(in, script);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Registers an incarnation, and returns its main class and arguments. */
  List<String> arguments(String uri, String candidate, String incarnation) {
    incarnations.add(incarnation);
    return List.of(
        "dev.incumbent.cli.Main",
        "run",
        ELECTION,
        "--coordinator",
        uri,
        "--as",
        candidate,
        "--ttl",
        ttl.toMillis() + "ms",
        "--grace",
        GRACE.toMillis() + "ms",
        "--",
        "perl",
        script.toString(),
        log(incarnation).toString());
  }

  private Path log(String incarnation) {
    return directory.resolve(incarnation + ".command.log");
  }

  /** Returns the time of the last heartbeat of this incarnation's commands; 0 if there is none. */
  long lastHeartbeatNanos(String incarnation) {
    return read(incarnation).values().stream().mapToLong(s -> s.lastNanos).max().orElse(0);
  }

  /** Returns every command that ran. {@code exclusive} selects those that must not overlap. */
  List<HistoryEvent> all(Predicate<String> exclusive) {
    List<HistoryEvent> all = new ArrayList<>();
    for (String incarnation : incarnations) {
      read(incarnation)
          .forEach((token, span) ->
              all.add(
                  new HistoryEvent.Ran(
                      incarnation,
                      ELECTION,
                      token,
                      exclusive.test(incarnation),
                      ttl.toNanos(),
                      span.firstNanos,
                      span.lastNanos)));
    }
    return all;
  }

  private static final class Span {
    private long firstNanos = Long.MAX_VALUE;
    private long lastNanos;
  }

  /** Returns the first and last heartbeat for each token. */
  private Map<Long, Span> read(String incarnation) {
    Map<Long, Span> spans = new TreeMap<>();
    Path log = log(incarnation);
    try {
      String text = Files.exists(log) ? Files.readString(log, StandardCharsets.US_ASCII) : "";
      for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
        String[] fields = line.split(" ", 3);
        Span span = spans.computeIfAbsent(Long.parseLong(fields[0]), _ -> new Span());
        long nanos = Long.parseLong(fields[2]);
        span.firstNanos = Math.min(span.firstNanos, nanos);
        span.lastNanos = Math.max(span.lastNanos, nanos);
      }
      return spans;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + log, e);
    }
  }
}
