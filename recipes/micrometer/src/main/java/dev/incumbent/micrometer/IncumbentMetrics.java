package dev.incumbent.micrometer;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadershipListener;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.fencing.GrantId;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Publishes the leaderships of one {@link Incumbent} as Micrometer meters.
 *
 * <pre>{@code
 * new IncumbentMetrics(incumbent).bindTo(registry);   // before the first lead()
 * }</pre>
 *
 * <table>
 *   <caption>Meters, each tagged with {@code election} and {@code candidate}</caption>
 *   <tr><td>{@value #LEADING}</td><td>gauge: 1 while this candidate leads, otherwise 0</td></tr>
 *   <tr><td>{@value #LEASE_LEFT}</td><td>gauge, in seconds: the time until the leadership ends
 *       unless it is renewed; 0 without a leadership</td></tr>
 *   <tr><td>{@value #SURVIVING_OUTAGE}</td><td>gauge: 1 while it leads without the coordinator,
 *       because its fences confirm it</td></tr>
 *   <tr><td>{@value #GRANTS}</td><td>counter: leaderships whose work has started</td></tr>
 *   <tr><td>{@value #ENDS}</td><td>counter: leaderships that have ended; the tag {@code reason} is
 *       an {@link EndReason} in lower case, such as {@code handed-over}</td></tr>
 *   <tr><td>{@value #ELECTION_TIME}</td><td>timer: the time without a leader before this candidate
 *       was elected, counted from no earlier than the start of its campaign</td></tr>
 * </table>
 *
 * <p>The gauge {@value #CAN_LEAD} has no tags. It is 0 while the coordinator is unavailable, or a
 * candidate lacks a permission or cannot claim its fence. {@link RefusedWrites} counts the writes
 * that fences reject.
 *
 * <p>Not guaranteed: an exact election time. It is the difference between two wall clocks, and does
 * not include the wait for a crashed leader's lease to expire.
 *
 * <p>Threads: thread-safe.
 */
public final class IncumbentMetrics implements MeterBinder, AutoCloseable {
  /** Gauge: whether a candidate in this process is the leader. */
  public static final String LEADING = "incumbent.leading";

  /** Gauge: the remaining time of the lease. */
  public static final String LEASE_LEFT = "incumbent.lease.left";

  /** Gauge: whether a candidate leads although only its fences confirm it (L-11). */
  public static final String SURVIVING_OUTAGE = "incumbent.surviving.outage";

  /** Counter: the number of leaderships that have started. */
  public static final String GRANTS = "incumbent.grants";

  /** Counter: the number of leaderships that have ended, by reason. */
  public static final String ENDS = "incumbent.leadership.ends";

  /** Timer: how long an election had no leader. */
  public static final String ELECTION_TIME = "incumbent.election.time";

  /** Gauge: whether nothing prevents this process's candidates from leading. */
  public static final String CAN_LEAD = "incumbent.can.lead";

  /** Gauge: the number of {@link WorkProblem}s, with their kind as the tag {@code problem}. */
  public static final String PROBLEMS = "incumbent.problems";

  /** Gauge: 1 while the work in the tag {@code name} has the tag's {@code problem}, then 0. */
  public static final String WORK_PROBLEM = "incumbent.work.problem";

  private final Incumbent incumbent;
  private final List<Observation> observations = new CopyOnWriteArrayList<>();

  /** Creates the metrics for {@code incumbent}. No meter is registered before {@link #bindTo}. */
  public IncumbentMetrics(Incumbent incumbent) {
    this.incumbent = incumbent;
  }

  /** Problems have no listener, so reading their number registers a gauge for each new one. */
  private double countProblems(MeterRegistry registry, WorkProblem.Kind kind, Set<String> known) {
    List<String> names = namesWith(kind);
    // Micrometer warns if a gauge is registered twice.
    for (String name : names.stream().filter(known::add).toList()) {
      Gauge.builder(WORK_PROBLEM, incumbent, _ -> namesWith(kind).contains(name) ? 1 : 0)
          .description("1 while this work has this problem")
          .tags("problem", kind.label(), "name", name)
          .register(registry);
    }
    return names.size();
  }

  private List<String> namesWith(WorkProblem.Kind kind) {
    return LockNames.fold(incumbent.coordinator().problems()).stream()
        .filter(it -> it.kind() == kind)
        .map(WorkProblem::name)
        .toList();
  }

  /** Registers meters for each candidate that joins an election after this call. */
  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder(CAN_LEAD, incumbent, it -> it.coordinator().health().canLead() ? 1 : 0)
        .description("1 while the coordinator is available and no candidate is kept from leading")
        .register(registry);
    for (WorkProblem.Kind kind : WorkProblem.Kind.values()) {
      Set<String> known = ConcurrentHashMap.newKeySet();
      Gauge.builder(PROBLEMS, incumbent, _ -> countProblems(registry, kind, known))
          .description("Problems of this process's services, jobs and shards")
          .tag("problem", kind.label())
          .register(registry);
    }
    observations.add(incumbent.observe(new Meters(registry, incumbent.coordinator())));
  }

  /** Stops recording. Existing meters remain in their registries. */
  @Override
  public void close() {
    observations.forEach(Observation::close);
  }

  private record Candidate(ElectionName election, CandidateName name) {
    Tags tags() {
      return Tags.of("election", election.value(), "candidate", name.value());
    }
  }

  /** What the gauges of one candidate read. */
  private static final class CandidateState {
    private volatile long sinceMillis;
    private volatile Optional<Leadership> leadership = Optional.empty();

    double leading() {
      return leftNanos() > 0 ? 1 : 0;
    }

    double leftNanos() {
      return leadership.map(it -> it.remaining().toNanos()).orElse(0L);
    }
  }

  private static final class Meters implements LeadershipListener {
    private final MeterRegistry registry;
    private final Coordinator coordinator;
    private final ConcurrentHashMap<Candidate, CandidateState> standing = new ConcurrentHashMap<>();

    Meters(MeterRegistry registry, Coordinator coordinator) {
      this.registry = registry;
      this.coordinator = coordinator;
    }

    @Override
    public void stands(ElectionName election, CandidateName candidate) {
      of(new Candidate(election, candidate)).sinceMillis = System.currentTimeMillis();
    }

    @Override
    public void started(Leadership leadership) {
      Candidate candidate = candidate(leadership);
      CandidateState its = of(candidate);
      // Count first, so that a reader who sees the gauge at 1 also sees the grant.
      grants(candidate).increment();
      its.leadership = Optional.of(leadership);
      long since = its.sinceMillis;
      var _ =
          coordinator
              .elections()
              .find(leadership.election(), Freshness.LINEARIZABLE)
              .thenAccept(read ->
                  read.value()
                      .ifPresent(it -> elected(candidate, it.view(), leadership.grant(), since)));
    }

    private void elected(Candidate candidate, ElectionView view, GrantId grant, long since) {
      vacantMillis(view, grant, since)
          .ifPresent(it -> electionTime(candidate).record(it, TimeUnit.MILLISECONDS));
    }

    @Override
    public void ended(Leadership leadership, EndReason reason) {
      Candidate candidate = candidate(leadership);
      of(candidate).leadership = Optional.empty();
      Counter.builder(ENDS)
          .description("Leaderships that have ended")
          .tags(candidate.tags().and("reason", text(reason)))
          .register(registry)
          .increment();
    }

    private static Candidate candidate(Leadership leadership) {
      return new Candidate(leadership.election(), leadership.candidate());
    }

    /** Registers the candidate's meters, at 0, when it first campaigns. */
    private CandidateState of(Candidate candidate) {
      return standing.computeIfAbsent(
          candidate,
          it -> {
            CandidateState its = new CandidateState();
            Gauge.builder(LEADING, its, CandidateState::leading)
                .description("1 while this candidate is the leader, otherwise 0")
                .tags(it.tags())
                .register(registry);
            TimeGauge.builder(LEASE_LEFT, its, TimeUnit.NANOSECONDS, CandidateState::leftNanos)
                .description("Time until the leadership ends unless its lease is renewed")
                .tags(it.tags())
                .register(registry);
            Gauge.builder(
                    SURVIVING_OUTAGE, its, state -> state.leading() > 0 && survives(it) ? 1 : 0)
                .description("1 while this candidate leads and only its fences confirm it")
                .tags(it.tags())
                .register(registry);
            grants(it);
            electionTime(it);
            return its;
          });
    }

    private boolean survives(Candidate candidate) {
      return !coordinator.health().canLead()
          && coordinator.problems().stream()
              .filter(it -> it.kind() == WorkProblem.Kind.SURVIVING_OUTAGE)
              .anyMatch(it -> it.name().equals(candidate.election().value()));
    }

    private Counter grants(Candidate candidate) {
      return Counter.builder(GRANTS)
          .description("Leaderships whose work has started")
          .tags(candidate.tags())
          .register(registry);
    }

    private Timer electionTime(Candidate candidate) {
      return Timer.builder(ELECTION_TIME)
          .description("Time without a leader before this candidate was elected")
          .tags(candidate.tags())
          .register(registry);
    }
  }

  /**
   * The time to the grant, from the end of the previous leadership or the start of the campaign,
   * whichever is later. Empty if the grant has left the history, or if there was no previous leader
   * and the campaign started before measuring did.
   */
  static OptionalLong vacantMillis(ElectionView view, GrantId grant, long stoodAtMillis) {
    List<ElectionView.Past> history = view.history();
    if (view.holder().filter(it -> it.grant().equals(grant)).isPresent()) {
      return vacant(history, 0, view.holder().get().grantedAtMillis(), stoodAtMillis);
    }
    for (int i = 0; i < history.size(); i++) {
      if (history.get(i).grant().equals(grant)) {
        return vacant(history, i + 1, history.get(i).grantedAtMillis(), stoodAtMillis);
      }
    }
    return OptionalLong.empty();
  }

  private static OptionalLong vacant(
      List<ElectionView.Past> history, int before, long grantedAtMillis, long stoodAtMillis) {
    long from =
        before < history.size()
            ? Math.max(stoodAtMillis, history.get(before).endedAtMillis())
            : stoodAtMillis;
    if (from == 0) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(Math.max(0, grantedAtMillis - from));
  }

  private static String text(EndReason reason) {
    return reason.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
