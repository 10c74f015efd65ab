package dev.incumbent.monitor.dashboard;

import dev.incumbent.monitor.health.RecentError;
import dev.incumbent.output.ShellWords;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Something that needs an operator's attention.
 *
 * @param subject the name of an election or a queued job, or the address of a node
 * @param dueAt since when a run is due; the page shows it in the reader's time zone
 * @param cause see {@code RecentError.cause}; empty if no error explains it
 */
record Concern(
    Kind kind,
    String subject,
    String detail,
    List<Remedy> remedies,
    Optional<Instant> dueAt,
    Optional<String> cause) {
  Concern(Kind kind, String subject, String detail, List<Remedy> remedies) {
    this(kind, subject, detail, remedies, Optional.empty(), Optional.empty());
  }

  Concern dueSince(Instant at) {
    return new Concern(kind, subject, detail, remedies, Optional.of(at), cause);
  }

  /** Adds the error that explains it. */
  Concern causedBy(RecentError error) {
    String text = ElectionConcerns.shorten(error.text());
    String full = detail.contains(text) ? detail : detail + " Last error: " + text;
    return new Concern(kind, subject, full, remedies, dueAt, Optional.of(error.cause()));
  }

  /** Groups the items with the same error, or else the same kind and detail; the urgent first. */
  static <T> List<List<T>> byCause(Stream<T> items, Function<T, Concern> concern) {
    Comparator<Concern> urgency =
        Comparator.comparing(Concern::kind)
            .thenComparing(it -> it.dueAt().orElse(Instant.MAX))
            .thenComparing(Concern::detail);
    Function<Concern, List<?>> key =
        it -> it.cause().isPresent() ? List.of(it.cause().get()) : List.of(it.kind(), it.detail());
    return List.copyOf(
        items
            .sorted(Comparator.comparing(concern, urgency))
            .collect(
                Collectors.groupingBy(
                    concern.andThen(key), LinkedHashMap::new, Collectors.toList()))
            .values());
  }

  /** In order of urgency. */
  enum Kind {
    NO_QUORUM("No quorum", true),
    NODE_DOWN("Node down", true),
    DISK_FULL("Disk nearly full", true),
    BLOCKED("Blocked", true),
    NO_LEADER("No leader", true),
    NO_OWNER("No owner", true),
    OVERDUE("Overdue", true),
    QUEUE_OVERDUE("Overdue", true),
    UNREADABLE("Unreadable schedule", true),
    UNREADABLE_ENTRY("Unreadable entry", true),
    FAILED("Failed", false),
    QUEUE_BACKLOG("Backlog", false),
    QUEUE_FAILED("Failed rows", false),
    FAILING("Failing", false),
    FLAPPING("Flapping", false),
    RETRYING("Retrying", false),
    SLOW("Slow", false),
    LONG_HOLD("Long hold", false),
    PAUSED("Paused", false),
    QUEUE_PAUSED("Paused", false),
    SECURITY("Security", false),
    MEMBERSHIP("Membership", false),
    NO_STANDBY("No standby", false);

    final String title;
    final boolean critical;

    Kind(String title, boolean critical) {
      this.title = title;
      this.critical = critical;
    }
  }

  /**
   * What to do. A word in angle brackets is for the operator to replace. Such a line also ends with
   * one, so that a shell rejects the unedited line.
   */
  record Remedy(String advice, String command) {
    /** The command {@code incumbent VERB NAME OPTIONS}, for any name. */
    static Remedy of(String advice, String verb, String name, String options) {
      String rest = options.isEmpty() ? "" : " " + options;
      return new Remedy(
          advice,
          "incumbent "
              + verb
              + (name.startsWith("-")
                  ? rest + " -- " + ShellWords.quote(name)
                  : " " + ShellWords.quote(name) + rest));
    }
  }
}
