package dev.incumbent.gameday;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.fencing.FencingToken;
import java.util.List;
import java.util.Optional;

/** {@code handover}: a planned change of leaders, and how long it takes. */
final class HandoverScenario implements ScenarioRun {
  private final GamedayConfig config;

  HandoverScenario(GamedayConfig config) {
    this.config = config;
  }

  @Override
  public List<Precondition> checks(InitialState survey) {
    long named =
        survey.view().queue().stream()
            .filter(w -> w.candidate().value().equals(successor(survey)))
            .count();
    return List.of(
        new Precondition(
            "successor",
            named == 1,
            named == 1
                ? "'" + successor(survey) + "' is a candidate"
                : named + " candidates are named '" + successor(survey) + "': expected exactly 1"));
  }

  private String successor(InitialState survey) {
    return config
        .to()
        .or(() -> survey.view().queue().stream().findFirst().map(w -> w.candidate().value()))
        .orElse("");
  }

  @Override
  public List<String> plan(InitialState survey) {
    return List.of(
        "ask '"
            + survey.holder().candidate()
            + "' to stop its work and hand over to '"
            + successor(survey)
            + "'",
        "wait until the successor leads");
  }

  @Override
  public void play(GameDayContext stage) throws InterruptedException {
    ElectionView.Holder old = stage.survey().holder();
    CandidateName to = new CandidateName(successor(stage.survey()));
    long asked = System.nanoTime();
    FencingToken unused =
        CoordinatorCalls.await(
            stage.coordinator().elections().requestHandover(config.election(), to));
    stage.mark(TimelineEvent.Kind.FAULT, old, "asked to hand over to '" + to + "'");
    Optional<TimelineEvent> promoted =
        stage
            .timeline()
            .awaitMark(
                m -> m.kind() == TimelineEvent.Kind.PROMOTED && m.token() > old.token().value(),
                config.patience());
    promoted.ifPresent(m -> stage.measure("askedToPromoted", m.atNanos() - asked));
    stage.rule(ofSuccessor(to, promoted));
    stage.rule(ofEnd(stage, old));
  }

  private RuleResult ofSuccessor(CandidateName to, Optional<TimelineEvent> promoted) {
    return promoted
        .map(
            m ->
                RuleResult.of(
                    "L-4", m.candidate().equals(to.value()), "'" + m.candidate() + "' leads"))
        .orElse(
            RuleResult.notJudged(
                "L-4",
                "no successor was elected within "
                    + config.patience().toMillis()
                    + " ms: the leader's work has not returned"));
  }

  private static RuleResult ofEnd(GameDayContext stage, ElectionView.Holder old) {
    return stage.timeline().marks().stream()
        .filter(m -> m.kind() == TimelineEvent.Kind.ENDED && m.token() == old.token().value())
        .findFirst()
        .map(m -> RuleResult.of("S-5", m.text().contains("handed-over"), m.text()))
        .orElse(RuleResult.notJudged("S-5", "the leader's work has not returned"));
  }
}
