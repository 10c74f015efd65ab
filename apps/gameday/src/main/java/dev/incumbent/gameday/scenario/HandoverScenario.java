package dev.incumbent.gameday.scenario;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.observation.CoordinatorCalls;
import dev.incumbent.gameday.observation.InitialState;
import dev.incumbent.gameday.observation.TimelineEvent;
import java.util.List;
import java.util.Optional;

/** {@code handover}: requests a planned change of leader, and measures how long it takes. */
final class HandoverScenario implements ScenarioRun {
  private final GamedayConfig config;

  HandoverScenario(GamedayConfig config) {
    this.config = config;
  }

  @Override
  public List<Precondition> checks(InitialState initial) {
    long named =
        initial.view().queue().stream()
            .filter(w -> w.candidate().value().equals(successor(initial)))
            .count();
    return List.of(
        new Precondition(
            "successor",
            named == 1,
            named == 1
                ? "'" + successor(initial) + "' is a candidate"
                : named
                    + " candidates are named '"
                    + successor(initial)
                    + "': expected exactly 1"));
  }

  private String successor(InitialState initial) {
    return config
        .to()
        .or(() -> initial.view().queue().stream().findFirst().map(w -> w.candidate().value()))
        .orElse("");
  }

  @Override
  public List<String> plan(InitialState initial) {
    return List.of(
        "ask '"
            + initial.holder().candidate()
            + "' to stop its work and hand over to '"
            + successor(initial)
            + "'",
        "wait until the successor leads");
  }

  @Override
  public void play(GameDayContext context) throws InterruptedException {
    ElectionView.Holder old = context.initial().holder();
    CandidateName to = new CandidateName(successor(context.initial()));
    long requestNanos = System.nanoTime();
    var _ =
        CoordinatorCalls.await(
            context.coordinator().elections().requestHandover(config.election(), to));
    context.mark(TimelineEvent.Kind.FAULT, old, "asked to hand over to '" + to + "'");
    Optional<TimelineEvent> promoted =
        context.awaitAfter(old, TimelineEvent.Kind.PROMOTED, config.timeout());
    promoted.ifPresent(m -> context.measure("askedToPromoted", m.atNanos() - requestNanos));
    context.rule(checkSuccessor(to, promoted));
    context.rule(checkRelease(context, old));
  }

  private RuleResult checkSuccessor(CandidateName to, Optional<TimelineEvent> promoted) {
    return promoted
        .map(m ->
            RuleResult.of("L-4", m.candidate().equals(to.value()), "'" + m.candidate() + "' leads"))
        .orElse(
            RuleResult.notJudged(
                "L-4",
                "no successor was elected within "
                    + config.timeout().toMillis()
                    + " ms: the leader's work has not returned"));
  }

  private static RuleResult checkRelease(GameDayContext context, ElectionView.Holder old) {
    return context.timeline().events().stream()
        .filter(m -> m.kind() == TimelineEvent.Kind.ENDED && m.token() == old.token().value())
        .findFirst()
        .map(m -> RuleResult.of("S-5", m.text().contains("handed-over"), m.text()))
        .orElse(RuleResult.notJudged("S-5", "the leader's work has not returned"));
  }
}
