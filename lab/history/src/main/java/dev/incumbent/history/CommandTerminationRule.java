package dev.incumbent.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * S-2 and S-7 for the commands of {@code incumbent run}: no process of a command logs a heartbeat
 * after the command of a later leadership of the same election has, or beyond the lease of a
 * candidate that was killed or paused.
 */
public final class CommandTerminationRule implements Rule {
  @Override
  public List<Violation> check(History history) {
    List<Violation> violations = new ArrayList<>();
    history.all(HistoryEvent.Ran.class).stream()
        .map(HistoryEvent.Ran::election)
        .distinct()
        .forEach(election -> violations.addAll(overlaps(history, election)));
    for (HistoryEvent.Ran ran : history.all(HistoryEvent.Ran.class)) {
      candidateFailureTimes(history, ran)
          .filter(since -> ran.lastNanos() > since + ran.leaseNanos())
          .findFirst()
          .ifPresent(since -> violations.add(outlived(ran, since)));
    }
    return violations;
  }

  /** Compares each command with the earlier command whose last heartbeat is the latest. */
  private static List<Violation> overlaps(History history, String election) {
    List<HistoryEvent.Ran> inOrder =
        history.all(HistoryEvent.Ran.class).stream()
            .filter(r -> r.exclusive() && r.election().equals(election))
            .sorted(Comparator.comparingLong(HistoryEvent.Ran::firstNanos))
            .toList();
    List<Violation> violations = new ArrayList<>();
    for (int i = 1; i < inOrder.size(); i++) {
      HistoryEvent.Ran next = inOrder.get(i);
      inOrder.subList(0, i).stream()
          .max(Comparator.comparingLong(HistoryEvent.Ran::lastNanos))
          .filter(before -> before.lastNanos() >= next.firstNanos())
          .ifPresent(before -> violations.add(overlap(before, next)));
    }
    return violations;
  }

  /**
   * Returns how long a command kept running after its candidate was killed or paused; empty if
   * neither happened while it ran.
   */
  public static Optional<Long> findOrphanedNanos(History history, HistoryEvent.Ran ran) {
    return candidateFailureTimes(history, ran)
        .filter(since -> since <= ran.lastNanos())
        .findFirst()
        .map(since -> ran.lastNanos() - since);
  }

  /** Returns when the command's candidate was killed, or paused for longer than its lease. */
  private static Stream<Long> candidateFailureTimes(History history, HistoryEvent.Ran ran) {
    Stream<Long> killed =
        history.all(HistoryEvent.Killed.class).stream()
            .filter(k -> k.process().equals(ran.process()))
            .map(HistoryEvent.Killed::atNanos);
    Stream<Long> stopped =
        history.all(HistoryEvent.Stopped.class).stream()
            .filter(s -> s.process().equals(ran.process()))
            .filter(s -> s.toNanos() - s.fromNanos() > ran.leaseNanos())
            .map(HistoryEvent.Stopped::fromNanos);
    return Stream.concat(killed, stopped).filter(since -> ran.firstNanos() <= since);
  }

  private static Violation overlap(HistoryEvent.Ran before, HistoryEvent.Ran next) {
    return new Violation(
        "S-2",
        describe(before)
            + " still ran "
            + (before.lastNanos() - next.firstNanos()) / 1_000_000
            + " ms after "
            + describe(next)
            + " had begun");
  }

  private static Violation outlived(HistoryEvent.Ran ran, long since) {
    return new Violation(
        "S-7",
        describe(ran)
            + " still ran "
            + (ran.lastNanos() - since) / 1_000_000
            + " ms after its candidate had sent something for the last time");
  }

  private static String describe(HistoryEvent.Ran ran) {
    return "the command of "
        + ran.process()
        + " with token "
        + ran.token()
        + " of "
        + ran.election();
  }
}
