package dev.incumbent.lab.report;

import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.LabRun;
import dev.incumbent.lab.simulation.election.Testbed;
import java.util.List;
import java.util.Locale;

/** The phrases that the report's texts, tables and timelines share. */
final class Wording {
  private Wording() {}

  static String duration(long millis) {
    return millis < 1_000 ? millis + " ms" : String.format(Locale.ROOT, "%.1f s", millis / 1e3);
  }

  static String name(Event event) {
    return name(event.node());
  }

  static String name(int site) {
    return site == Testbed.SERVER_SITE ? "the server" : "n" + (site + 1);
  }

  static String at(Event event) {
    return " at " + duration(event.atMillis());
  }

  static String count(int number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /** Such as "a, b and c". */
  static String list(List<String> items) {
    int last = items.size() - 1;
    return last < 1
        ? String.join("", items)
        : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
  }

  /** Such as "term 2". Redlock's random values are too long to print, and have no order. */
  static String term(LabRun run, Event event) {
    return event.token() < 1_000 ? run.termName() + " " + event.token() : "lock";
  }

  /** Why a leadership or candidacy ended, as a clause that follows "because". */
  static String whyEnded(LabRun run, Event end) {
    boolean slow =
        end.kind() == Kind.STEPPED_DOWN
            && run.eventsOf(Kind.CLOCK_SLOWED).stream().anyMatch(it -> it.node() == end.node());
    String clock = slow ? " by its own slow clock" : "";
    return switch (end.reason()) {
      case HIGHER_TERM -> "it learned of a higher " + run.termName();
      case OUTRANKED -> "it heard from a node that outranks it";
      case OTHER_LEADER -> "another node had won";
      case NO_MAJORITY -> "it timed out without a majority";
      case LOST_QUORUM -> "it had not heard from a majority for 6 s" + clock;
      case LEASE_EXPIRED -> "its lease had expired" + clock;
      case SUSPECTED -> "its heartbeats had stopped arriving";
      case REVOKED -> "the coordinator told it to stop";
      case NONE, ALREADY_VOTED, HELD -> "it gave up";
    };
  }

  /** Why a message was rejected, in a few words. */
  static String whyRejected(LabRun run, Event rejection) {
    return switch (rejection.reason()) {
      case HIGHER_TERM -> "old " + run.termName();
      case OUTRANKED -> "outranked";
      case OTHER_LEADER -> "has a leader";
      case ALREADY_VOTED -> "already voted";
      case HELD -> "lock taken";
      case LEASE_EXPIRED -> "lock expired";
      case NONE, NO_MAJORITY, LOST_QUORUM, SUSPECTED, REVOKED -> "rejected";
    };
  }
}
