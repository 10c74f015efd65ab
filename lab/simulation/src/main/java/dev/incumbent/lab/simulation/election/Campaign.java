package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One candidacy in a trace.
 *
 * @param end the candidate's election, withdrawal or crash; empty if the run ended first
 * @param answers each site's last vote or rejection
 */
public record Campaign(Event start, Optional<Event> end, Map<Integer, Event> answers) {
  /** The votes that elect a candidate. */
  public static final int MAJORITY = ModelNode.MAJORITY;

  /** Answers to requests that were in flight when a candidacy ended still belong to it. */
  private static final long IN_FLIGHT_MILLIS = 10;

  private static final Set<Kind> ENDS =
      Set.of(Kind.ELECTED, Kind.WITHDREW, Kind.REVOKED, Kind.CRASHED);

  public Campaign {
    answers = Map.copyOf(answers);
  }

  /** The candidacies of a run, in the order in which they started. */
  public static List<Campaign> in(List<Event> events) {
    List<Campaign> campaigns = new ArrayList<>();
    for (int i = 0; i < events.size(); i++) {
      if (events.get(i).kind() == Kind.CAMPAIGNED) {
        campaigns.add(read(events.get(i), events.subList(i + 1, events.size())));
      }
    }
    return campaigns;
  }

  private static Campaign read(Event start, List<Event> later) {
    Event end = null;
    Map<Integer, Event> answers = new HashMap<>();
    for (Event event : later) {
      if (event.node() != start.node()) {
        continue;
      }
      boolean late = end != null && event.atMillis() > end.atMillis() + IN_FLIGHT_MILLIS;
      if (late || event.kind() == Kind.CAMPAIGNED) {
        break;
      }
      boolean answer = event.kind() == Kind.VOTED || event.kind() == Kind.MESSAGE_REJECTED;
      if (answer && event.token() == start.token()) {
        answers.put(event.peer(), event);
      } else if (end == null && ENDS.contains(event.kind())) {
        end = event;
      }
    }
    return new Campaign(start, Optional.ofNullable(end), answers);
  }

  public long endMillis() {
    return end.map(Event::atMillis).orElse(ElectionTrace.END_MILLIS);
  }

  public boolean won() {
    return end.filter(event -> event.kind() == Kind.ELECTED).isPresent();
  }

  /** Whether it only polled for a lock, without success, while another node held it. */
  public boolean isPoll(Findings findings) {
    return start.token() == 0
        && end.filter(event -> event.reason() == Reason.NO_MAJORITY).isPresent()
        && (votes() == 0 || !findings.isLeaderlessAt(start.atMillis()));
  }

  public int votes() {
    return (int) answers.values().stream().filter(event -> event.kind() == Kind.VOTED).count();
  }
}
