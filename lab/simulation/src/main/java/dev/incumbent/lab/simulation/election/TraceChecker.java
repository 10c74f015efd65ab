package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.Findings.Period;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes every result of the lab from a trace. It knows neither the algorithm nor the failure.
 *
 * <p>A node leads from its election until it steps down, except while it is paused or dead. A write
 * is stale if it arrives after a later leadership has taken over the store, by a claim or by a
 * write. "Later" is the order of the trace: the checker never compares the sizes of tokens.
 */
final class TraceChecker {
  private final Quorums quorums;
  private final BitSet leaders = new BitSet();
  private final BitSet stopped = new BitSet();
  private final List<Period> overlaps = new ArrayList<>();
  private final List<Period> gaps = new ArrayList<>();
  private final List<Event> staleLandings = new ArrayList<>();
  private final Map<Long, Integer> rankByToken = new HashMap<>();
  private final Map<Long, Integer> claimsByToken = new HashMap<>();
  private final Map<Long, Integer> landingsByWrite = new HashMap<>();
  private final Map<Long, Integer> staleLandingsByWrite = new HashMap<>();
  private int ownerRank;
  private int currentRejected;
  private int elections;
  private int messages;
  private long nowMillis;

  private TraceChecker(Quorums quorums) {
    this.quorums = quorums;
  }

  static Findings check(List<Event> events, Quorums quorums) {
    TraceChecker checker = new TraceChecker(quorums);
    for (Event event : events) {
      checker.advance(event.atMillis());
      checker.apply(event);
    }
    checker.advance(ElectionTrace.END_MILLIS);
    return checker.findings();
  }

  private void advance(long toMillis) {
    if (toMillis == nowMillis) {
      return;
    }
    long running = leaders.stream().filter(node -> !stopped.get(node)).count();
    if (running > 1) {
      extend(overlaps, toMillis);
    } else if (running == 0 && elections > 0) {
      extend(gaps, toMillis);
    }
    nowMillis = toMillis;
  }

  private void extend(List<Period> periods, long toMillis) {
    int last = periods.size() - 1;
    boolean continues = last >= 0 && periods.get(last).toMillis() == nowMillis;
    periods.add(new Period(continues ? periods.remove(last).fromMillis() : nowMillis, toMillis));
  }

  private void apply(Event event) {
    switch (event.kind()) {
      case ELECTED -> {
        elections++;
        rank(event);
        leaders.set(event.node());
      }
      case STEPPED_DOWN -> leaders.clear(event.node());
      case CRASHED, PAUSED -> stopped.set(event.node());
      case RESUMED -> stopped.clear(event.node());
      case MESSAGE -> messages++;
      case CLAIM_ACCEPTED -> {
        if (claimsByToken.merge(event.token(), 1, Integer::sum) >= quorums.claim()) {
          ownerRank = Math.max(ownerRank, rank(event));
        }
      }
      case WRITE_ACCEPTED, WRITE_REJECTED -> write(event, event.kind() == Kind.WRITE_ACCEPTED);
      case CUT_OFF, RECONNECTED, CLOCK_SLOWED, WRITE_DELAYED, CLAIM_REJECTED -> {}
      case CAMPAIGNED, WITHDREW, VOTED, MESSAGE_REJECTED, TERM_ADOPTED, REVOKED -> {}
    }
  }

  private void write(Event event, boolean accepted) {
    if (rank(event) < ownerRank) {
      staleLandingsByWrite.merge(event.write(), accepted ? 1 : 0, Integer::sum);
      if (accepted) {
        staleLandings.add(event);
      }
    } else if (!accepted) {
      currentRejected++;
    } else if (landingsByWrite.merge(event.write(), 1, Integer::sum) >= quorums.write()) {
      ownerRank = rank(event);
    }
  }

  /** The position of the event's leadership, in order of first appearance. */
  private int rank(Event event) {
    int next = rankByToken.size();
    return rankByToken.computeIfAbsent(event.token(), _ -> next);
  }

  private Findings findings() {
    int accepted = staleWrites(quorums.write(), quorums.replicas());
    int partial = staleWrites(1, quorums.write() - 1);
    return new Findings(
        overlaps,
        gaps,
        staleLandings,
        accepted,
        partial,
        staleWrites(0, 0),
        currentRejected,
        elections,
        messages);
  }

  private int staleWrites(int minLandings, int maxLandings) {
    return (int)
        staleLandingsByWrite.values().stream()
            .filter(landings -> landings >= minLandings && landings <= maxLandings)
            .count();
  }
}
