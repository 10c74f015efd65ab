package dev.incumbent.gameday.scenario;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.fault.NetworkCutter;
import dev.incumbent.gameday.fault.ProcessStopper;
import dev.incumbent.gameday.observation.CoordinatorCalls;
import dev.incumbent.gameday.observation.InitialState;
import dev.incumbent.gameday.observation.LeaseSampler;
import dev.incumbent.gameday.observation.Timeline;
import dev.incumbent.gameday.observation.TimelineEvent;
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
public final class GameDayContext {
  /** The tools that a scenario uses, and the name of its test key. */
  public record Tools(
      Coordinator coordinator,
      Timeline timeline,
      ProcessStopper stopper,
      NetworkCutter cutter,
      String key) {}

  private final GamedayConfig config;
  private final InitialState initial;
  private final Tools tools;
  private final ProbeKey probes;
  private final Map<String, Long> millis = new LinkedHashMap<>();
  private final List<RuleResult> ruleResults = new ArrayList<>();
  private final Unavailability unavailable = new Unavailability();
  private String proof = "";

  public GameDayContext(GamedayConfig config, InitialState initial, Tools tools) {
    this.config = config;
    this.initial = initial;
    this.tools = tools;
    this.probes = new ProbeKey(tools.coordinator(), tools.key());
  }

  GamedayConfig config() {
    return config;
  }

  InitialState initial() {
    return initial;
  }

  Coordinator coordinator() {
    return tools.coordinator();
  }

  public Timeline timeline() {
    return tools.timeline();
  }

  public ProcessStopper stopper() {
    return tools.stopper();
  }

  public NetworkCutter cutter() {
    return tools.cutter();
  }

  public ProbeKey probes() {
    return probes;
  }

  public Unavailability unavailable() {
    return unavailable;
  }

  /** Records a measurement. Measurements are reported in the order of recording. */
  public void measure(String name, long nanos) {
    millis.put(name, nanos / 1_000_000);
  }

  public Map<String, Long> measurements() {
    return new LinkedHashMap<>(millis);
  }

  void rule(RuleResult result) {
    ruleResults.add(result);
  }

  public List<RuleResult> ruleResults() {
    return List.copyOf(ruleResults);
  }

  /** Records the evidence that stale writes were rejected. */
  public void proof(String detail) {
    proof = detail;
  }

  public String proof() {
    return proof;
  }

  public TimelineEvent mark(TimelineEvent.Kind kind, ElectionView.Holder holder, String text) {
    return timeline().add(kind, holder.candidate().value(), holder.token().value(), text);
  }

  public FencedStore.Writer writer(ElectionView.Holder holder) {
    return new FencedStore.Writer(config.election(), holder.token(), holder.grant());
  }

  /** Reads the current holder, if there is one. */
  public Optional<ElectionView.Holder> holderNow() {
    return CoordinatorCalls.await(
            coordinator().elections().find(config.election(), Freshness.LINEARIZABLE))
        .value()
        .flatMap(listed -> listed.view().holder());
  }

  /**
   * Waits until a successor is granted the election and promoted, and checks L-1.
   *
   * @param faultNanos when the leader failed
   */
  boolean awaitSuccessor(ElectionView.Holder old, long faultNanos) throws InterruptedException {
    long token = old.token().value();
    Optional<TimelineEvent> granted =
        timeline()
            .awaitEvent(
                m -> m.kind() == TimelineEvent.Kind.GRANTED && m.token() > token, config.timeout());
    if (granted.isEmpty()) {
      rule(
          RuleResult.of(
              "L-1",
              false,
              "no successor was elected within " + config.timeout().toMillis() + " ms"));
      return false;
    }
    long toGrant = granted.get().atNanos() - faultNanos;
    measure("faultToGranted", toGrant);
    checkFailoverTime(old, toGrant);
    long next = granted.get().token();
    Optional<TimelineEvent> promoted =
        timeline()
            .awaitEvent(
                m -> m.kind() == TimelineEvent.Kind.PROMOTED && m.token() >= next,
                config.timeout());
    promoted.ifPresent(m -> measure("faultToPromoted", m.atNanos() - faultNanos));
    return promoted.isPresent();
  }

  private void checkFailoverTime(ElectionView.Holder old, long toGrantNanos) {
    Duration bound = Duration.ofMillis(old.ttlMillis()).plus(config.allowance());
    String detail =
        "replaced after "
            + toGrantNanos / 1_000_000
            + " ms; limit: a lease of "
            + old.ttlMillis()
            + " ms plus an allowance of "
            + config.allowance().toMillis()
            + " ms";
    boolean inTime = toGrantNanos <= bound.toNanos();
    if (!inTime && InitialState.term(coordinator().nodes()) != InitialState.term(initial.nodes())) {
      rule(RuleResult.notJudged("L-1", detail + "; the coordinator failed over in the meantime"));
    } else if (!inTime && hasLockDelay()) {
      rule(RuleResult.notJudged("L-1", detail + "; a lock delay adds to the limit"));
    } else {
      rule(RuleResult.of("L-1", inTime, detail));
    }
  }

  /** Whether a lock delay was observed. It is only visible while it lasts. */
  private boolean hasLockDelay() {
    return timeline().events().stream()
        .anyMatch(
            m ->
                m.kind() == TimelineEvent.Kind.NOTE
                    && m.text().startsWith(LeaseSampler.LOCK_DELAY));
  }
}
