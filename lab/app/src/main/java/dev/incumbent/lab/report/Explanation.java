package dev.incumbent.lab.report;

import static dev.incumbent.lab.report.Wording.at;
import static dev.incumbent.lab.report.Wording.count;
import static dev.incumbent.lab.report.Wording.duration;
import static dev.incumbent.lab.report.Wording.name;

import dev.incumbent.lab.simulation.election.Campaign;
import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;
import dev.incumbent.lab.simulation.election.Findings;
import dev.incumbent.lab.simulation.election.Findings.Period;
import dev.incumbent.lab.simulation.election.LabRun;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Why a run ended as it did, derived from its trace: first its leaders, then its store. */
final class Explanation {
  private final LabRun run;
  private final List<Event> events;
  private final Findings findings;

  private Explanation(LabRun run) {
    this.run = run;
    events = run.events();
    findings = run.findings();
  }

  static String of(LabRun run) {
    Explanation explanation = new Explanation(run);
    return explanation.leaders() + " " + explanation.store();
  }

  /** The crash, pause or partition that hit the first leader. */
  static Optional<Event> failure(LabRun run) {
    return first(run.events(), Kind.CRASHED, Kind.PAUSED, Kind.CUT_OFF);
  }

  private String leaders() {
    return failure(run).map(this::succession).orElse("The first leader never stopped")
        + ". "
        + overlap();
  }

  /** What happened to the leader, and why it was or was not replaced. */
  private String succession(Event failure) {
    String verb =
        switch (failure.kind()) {
          case CRASHED -> " crashed";
          case PAUSED -> " was paused";
          default -> has(Kind.CLOCK_SLOWED) ? " was cut off with a slow clock" : " was cut off";
        };
    String cause = "The leader " + name(failure) + verb + at(failure);
    List<Event> later = events.subList(events.indexOf(failure), events.size());
    Optional<Event> next = first(later, Kind.ELECTED);
    if (next.isEmpty()) {
      return cause + ", and no successor was elected" + deadlock(Campaign.in(later));
    }
    String election = name(next.get()) + " was elected" + at(next.get());
    List<Event> between = later.subList(0, later.indexOf(next.get()));
    if (failure.kind() != Kind.CUT_OFF) {
      return cause + ", and " + election + afterWhat(between, next.get());
    }
    return first(between, Kind.STEPPED_DOWN)
        .map(stop ->
            cause
                + ". It stopped%s because %s, before %s"
                    .formatted(at(stop), Wording.whyEnded(run, stop), election))
        .orElse(cause + ", and was still leading when " + election);
  }

  /** What the successor had to wait for. */
  private String afterWhat(List<Event> between, Event elected) {
    Optional<Event> revoked = first(between, Kind.REVOKED);
    if (revoked.isPresent()) {
      return revoked.get().reason() == Reason.SUSPECTED
          ? ", as soon as the coordinator missed the leader's heartbeats"
          : ", once the coordinator had waited for the lease to expire";
    }
    if (between.stream().anyMatch(event -> event.reason() == Reason.HELD)) {
      return ", after the old lock had expired";
    }
    List<Campaign> campaigns = Campaign.in(between);
    if (campaigns.isEmpty()) {
      return "";
    }
    List<Campaign> rivals =
        campaigns.stream().filter(it -> it.start().node() != elected.node()).toList();
    String opening = ". The first timeout started the election" + at(campaigns.getFirst().start());
    if (rivals.isEmpty()) {
      return opening + ", and no other node campaigned";
    }
    int nodes = (int) rivals.stream().map(it -> it.start().node()).distinct().count();
    return opening
        + ", and "
        + name(elected)
        + " beat "
        + count(nodes, "rival")
        + advantage(rivals);
  }

  private String advantage(List<Campaign> rivals) {
    List<Reason> reasons =
        rivals.stream().flatMap(it -> it.end().stream()).map(Event::reason).toList();
    if (reasons.contains(Reason.HIGHER_TERM)) {
      return " with a higher " + run.termName();
    }
    return reasons.contains(Reason.OUTRANKED) ? " by its rank" : "";
  }

  private String deadlock(List<Campaign> campaigns) {
    if (campaigns.isEmpty()) {
      return ", because no node campaigned";
    }
    long instants = campaigns.stream().map(it -> it.start().atMillis()).distinct().count();
    return "%s: in %s attempts, no candidate got more than %s of the %s votes that it needed"
        .formatted(
            instants < campaigns.size()
                ? ". The survivors campaigned at the same instants and split the vote"
                : "",
            campaigns.size(),
            campaigns.stream().mapToInt(Campaign::votes).max().orElseThrow(),
            Campaign.MAJORITY);
  }

  /** How long two nodes led, and what ended the longest such period. */
  private String overlap() {
    Optional<Period> longest =
        findings.overlaps().stream()
            .max(Comparator.comparingLong(period -> period.toMillis() - period.fromMillis()));
    if (longest.isEmpty()) {
      return findings.endsWithoutLeader()
          ? "The run ended without a leader."
          : "No two running nodes led at once.";
    }
    return "Two nodes led for "
        + duration(findings.twoLeadersMillis())
        + " in all"
        + run.eventsOf(Kind.STEPPED_DOWN).stream()
            .filter(stop -> stop.atMillis() == longest.get().toMillis())
            .findFirst()
            .map(stop ->
                ": %s stopped only%s, when %s"
                    .formatted(name(stop), at(stop), Wording.whyEnded(run, stop)))
            .orElse(", because the old leader did not step down")
        + ".";
  }

  private String store() {
    boolean fenced = has(Kind.CLAIM_ACCEPTED);
    if (findings.staleAccepted() > 0) {
      String writers =
          findings.staleLandings().stream()
              .map(Wording::name)
              .distinct()
              .collect(Collectors.joining(" and "));
      String writes = count(findings.staleAccepted(), "stale write") + " from " + writers;
      return fenced
          ? "Despite the fence, " + writes + " reached a write quorum after the successor's claim."
          : opening() + " store checks no token, so it accepted " + writes + ".";
    }
    if (findings.stalePartial() > 0) {
      return "No stale write reached a write quorum, but "
          + count(findings.stalePartial(), "partial write")
          + " landed on replicas that the claim had missed.";
    }
    if (findings.currentRejected() > 0) {
      return "The store accepted the old leader's late claim, and then rejected "
          + count(findings.currentRejected(), "write")
          + " from the current leader.";
    }
    if (findings.staleRejected() > 0) {
      return opening()
          + " fence rejected "
          + count(findings.staleRejected(), "stale write")
          + ", because a later leader had claimed it.";
    }
    if (has(Kind.CLAIM_REJECTED)) {
      return "The fence rejected a claim, because it had already seen a larger token.";
    }
    return fenced
        ? "No stale write arrived, so the fence had nothing to reject."
        : "No stale write arrived, although nothing in the store would have stopped one.";
  }

  /** Opens a sentence with the reason for a stale write that needs no second leader, if any. */
  private String opening() {
    return first(events, Kind.RESUMED, Kind.WRITE_DELAYED)
        .map(event ->
            event.kind() == Kind.RESUMED
                ? "On waking, " + name(event) + " sent its pending write; the"
                : "The last write of " + name(event) + " arrived late; the")
        .orElse("The");
  }

  private boolean has(Kind kind) {
    return first(events, kind).isPresent();
  }

  private static Optional<Event> first(List<Event> events, Kind... kinds) {
    return events.stream().filter(event -> List.of(kinds).contains(event.kind())).findFirst();
  }
}
