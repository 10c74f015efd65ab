package dev.incumbent.gameday;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The environment of a running scenario, and its findings.
 *
 * <p>Only the scenario's thread may use it, except for {@link #unavailable}.
 */
final class GameDayContext {
  /** What a game day works with. */
  record Means(
      Coordinator coordinator,
      Timeline timeline,
      ProcessStopper stopper,
      NetworkCutter cutter,
      String key) {}

  private final GamedayConfig config;
  private final InitialState initial;
  private final Means means;
  private final ProbeWrites probes;
  private final Map<String, Long> millis = new LinkedHashMap<>();
  private final List<RuleResult> rulings = new ArrayList<>();
  private final Unavailability unavailable = new Unavailability();
  private String proof = "";

  GameDayContext(GamedayConfig config, InitialState initial, Means means) {
    this.config = config;
    this.initial = initial;
    this.means = means;
    this.probes = new ProbeWrites(means.coordinator(), means.key());
  }

  GamedayConfig config() {
    return config;
  }

  InitialState survey() {
    return initial;
  }

  Coordinator coordinator() {
    return means.coordinator();
  }

  Timeline timeline() {
    return means.timeline();
  }

  ProcessStopper stopper() {
    return means.stopper();
  }

  NetworkCutter cutter() {
    return means.cutter();
  }

  ProbeWrites offers() {
    return probes;
  }

  Unavailability unavailable() {
    return unavailable;
  }

  /** A figure, in the order in which figures are reported. */
  void measure(String name, long nanos) {
    millis.put(name, nanos / 1_000_000);
  }

  Map<String, Long> figures() {
    return new LinkedHashMap<>(millis);
  }

  void rule(RuleResult result) {
    rulings.add(result);
  }

  List<RuleResult> rulings() {
    return List.copyOf(rulings);
  }

  /** By what it was seen that a stale write is refused. */
  void proof(String words) {
    proof = words;
  }

  String proof() {
    return proof;
  }

  TimelineEvent mark(TimelineEvent.Kind kind, ElectionView.Holder of, String text) {
    return timeline().add(kind, of.candidate().value(), of.token().value(), text);
  }

  FencedStore.Writer writer(ElectionView.Holder holder) {
    return new FencedStore.Writer(config.election(), holder.token(), holder.grant());
  }

  /** The holder as it is now, if there is one. */
  Optional<ElectionView.Holder> holderNow() {
    return CoordinatorCalls.await(
            coordinator().elections().find(config.election(), Freshness.LINEARIZABLE))
        .value()
        .flatMap(listed -> listed.view().holder());
  }

  /**
   * Waits until another is granted the election and promoted, and judges L-1.
   *
   * @param faultNanos when the leader was lost
   */
  boolean awaitSuccessor(ElectionView.Holder old, long faultNanos) throws InterruptedException {
    long token = old.token().value();
    Optional<TimelineEvent> granted =
        timeline()
            .awaitMark(
                m -> m.kind() == TimelineEvent.Kind.GRANTED && m.token() > token,
                config.patience());
    if (granted.isEmpty()) {
      rule(
          RuleResult.of(
              "L-1",
              false,
              "no successor was elected within " + config.patience().toMillis() + " ms"));
      return false;
    }
    long toGrant = granted.get().atNanos() - faultNanos;
    measure("faultToGranted", toGrant);
    judgeReplacement(old, toGrant);
    long next = granted.get().token();
    Optional<TimelineEvent> promoted =
        timeline()
            .awaitMark(
                m -> m.kind() == TimelineEvent.Kind.PROMOTED && m.token() >= next,
                config.patience());
    promoted.ifPresent(m -> measure("faultToPromoted", m.atNanos() - faultNanos));
    return promoted.isPresent();
  }

  private void judgeReplacement(ElectionView.Holder old, long toGrantNanos) {
    Duration bound = Duration.ofMillis(old.ttlMillis()).plus(config.allowance());
    String words =
        "replaced after "
            + toGrantNanos / 1_000_000
            + " ms; limit: a lease of "
            + old.ttlMillis()
            + " ms plus an allowance of "
            + config.allowance().toMillis()
            + " ms";
    boolean inTime = toGrantNanos <= bound.toNanos();
    if (!inTime && InitialState.term(coordinator().nodes()) != InitialState.term(initial.nodes())) {
      rule(RuleResult.notJudged("L-1", words + "; the coordinator failed over in the meantime"));
    } else if (!inTime && delayed()) {
      rule(RuleResult.notJudged("L-1", words + "; a lock delay adds to the limit"));
    } else {
      rule(RuleResult.of("L-1", inTime, words));
    }
  }

  /** Whether the candidate asked for a pause after such an end; it is noted while it lasts only. */
  private boolean delayed() {
    return timeline().marks().stream()
        .anyMatch(
            m ->
                m.kind() == TimelineEvent.Kind.NOTE
                    && m.text().startsWith(LeaseSampler.LOCK_DELAY));
  }
}
