package dev.incumbent.micrometer;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadershipListener;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * What happens to the leaderships of one {@link Incumbent}, as meters.
 *
 * <pre>{@code
 * new IncumbentMetrics(incumbent).bindTo(registry);   // before the first lead()
 * }</pre>
 *
 * <table>
 * <caption>The meters, each with the tags {@code election} and {@code candidate}</caption>
 * <tr><td>{@value #LEADING}</td><td>gauge: 1 while this candidate leads, else 0</td></tr>
 * <tr><td>{@value #LEASE_LEFT}</td><td>gauge, seconds: until the leadership would end if no renewal
 *     were answered any more; 0 without one</td></tr>
 * <tr><td>{@value #GRANTS}</td><td>counter: leaderships whose work has begun</td></tr>
 * <tr><td>{@value #ENDS}</td><td>counter: leaderships that ended; its tag {@code reason} is an
 *     {@link EndReason} in lower case, such as {@code handed-over}</td></tr>
 * <tr><td>{@value #ELECTION_TIME}</td><td>timer: how long nobody led before this candidate was
 *     granted the election, at most since it stood</td></tr>
 * </table>
 *
 * <p>{@link RefusedWrites} has what fences refuse.
 *
 * <p>NOT guaranteed: the exact time to elect. It is the difference of two wall clocks, and the
 * lease of a leader that crashed is over before it begins.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class IncumbentMetrics implements MeterBinder, AutoCloseable {
  /** Whether a candidate of this process leads. */
  public static final String LEADING = "incumbent.leading";

  /** The time left to its lease. */
  public static final String LEASE_LEFT = "incumbent.lease.left";

  /** How many leaderships have begun. */
  public static final String GRANTS = "incumbent.grants";

  /** How many have ended, by reason. */
  public static final String ENDS = "incumbent.leadership.ends";

  /** How long an election was without a leader. */
  public static final String ELECTION_TIME = "incumbent.election.time";

  private final Incumbent incumbent;
  private final List<Observation> observations = new CopyOnWriteArrayList<>();

  /** The meters of all that {@code incumbent} leads; none is there before {@link #bindTo}. */
  public IncumbentMetrics(Incumbent incumbent) {
    this.incumbent = incumbent;
  }

  /** Shows a registry each candidate that begins to stand from now on. */
  @Override
  public void bindTo(MeterRegistry registry) {
    observations.add(incumbent.observe(new Meters(registry, incumbent.coordinator().elections())));
  }

  /** Measures no more; what was measured stays in the registries. */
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
    private final Elections elections;
    private final ConcurrentHashMap<Candidate, CandidateState> standing = new ConcurrentHashMap<>();

    Meters(MeterRegistry registry, Elections elections) {
      this.registry = registry;
      this.elections = elections;
    }

    @Override
    public void stands(ElectionName election, CandidateName candidate) {
      of(new Candidate(election, candidate)).sinceMillis = System.currentTimeMillis();
    }

    @Override
    public void started(Leadership leadership) {
      Candidate candidate = candidate(leadership);
      CandidateState its = of(candidate);
      // First, so that who reads that it leads finds the grant counted.
      grants(candidate).increment();
      its.leadership = Optional.of(leadership);
      long since = its.sinceMillis;
      var unused =
          elections
              .find(leadership.election(), Freshness.LINEARIZABLE)
              .thenAccept(
                  read ->
                      read.value()
                          .ifPresent(
                              it -> elected(candidate, it.view(), leadership.grant(), since)));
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

    /** Its meters are there, at 0, from when it stands. */
    private CandidateState of(Candidate candidate) {
      return standing.computeIfAbsent(
          candidate,
          it -> {
            CandidateState its = new CandidateState();
            Gauge.builder(LEADING, its, CandidateState::leading)
                .description("1 while this candidate leads, else 0")
                .tags(it.tags())
                .register(registry);
            TimeGauge.builder(LEASE_LEFT, its, TimeUnit.NANOSECONDS, CandidateState::leftNanos)
                .description("Until the leadership would end without a renewal")
                .tags(it.tags())
                .register(registry);
            grants(it);
            electionTime(it);
            return its;
          });
    }

    private Counter grants(Candidate candidate) {
      return Counter.builder(GRANTS)
          .description("Leaderships whose work has begun")
          .tags(candidate.tags())
          .register(registry);
    }

    private Timer electionTime(Candidate candidate) {
      return Timer.builder(ELECTION_TIME)
          .description("How long nobody led before this candidate did")
          .tags(candidate.tags())
          .register(registry);
    }
  }

  /**
   * From the end of the leadership before, or from when the candidate stood if that was later, to
   * the grant; empty if the election has forgotten the grant, or nobody had led before and the
   * candidate stood before it was measured.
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
