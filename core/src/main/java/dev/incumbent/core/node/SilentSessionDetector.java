package dev.incumbent.core.node;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.StateView.SessionView;
import dev.incumbent.core.machine.StateView.Suspectable;
import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Ends, one by one, the {@code ON_SUSPICION} leaderships of a session that has been suspiciously
 * silent. It never ends the session or its other leaderships. Each session's renewals are recorded
 * from when this node becomes the leader, and {@link RenewalArrivals} evaluates them in {@link
 * AwakeTime}.
 *
 * <p>It skips the elections of jobs. A transactional job is {@code ON_SUSPICION} without having
 * asked, so a short pause must not abort its run. Only {@link ClosedSessionDetector} ends it early.
 *
 * <pre>
 * session  event                                               next     action
 * -        ready, or the session opened                        tracked
 * tracked  a renewal arrives                                   tracked
 * tracked  lost with the previous leader, after 2 to 4 s       silent   EndLeadership for each
 * tracked  holds such a leadership, silent past the threshold  silent   EndLeadership for each
 * silent   a grant                                             silent   EndLeadership
 * silent   EndLeadership failed, same term                     silent   EndLeadership
 * silent   a renewal arrives                                   tracked
 * any      the session or the term ended                       -
 * </pre>
 *
 * <p>Silence is evaluated only at a tick, because by then everything that reached the node before
 * the tick has been read.
 */
final class SilentSessionDetector {
  /** A tick that is later than this is counted as late. */
  static final long LATE_NANOS = 20_000_000;

  /** The time that a node allows for a TLS handshake. */
  private static final long RECONNECT_NANOS = 5_000_000_000L;

  private static final long MIN_FIRST_RENEWAL_NANOS = 2_000_000_000L;
  private static final long MAX_FIRST_RENEWAL_NANOS = 4_000_000_000L;

  private static final double NANOS_PER_MILLI = 1e6;

  private static final class Counted {
    private final RenewalArrivals arrivals;
    private final TreeSet<FencingToken> held = new TreeSet<>();
    private OptionalLong excusedUntilNanos = OptionalLong.empty();
    private OptionalLong streamAtReady = OptionalLong.empty();

    private Counted(long minThresholdNanos) {
      arrivals = new RenewalArrivals(minThresholdNanos);
    }
  }

  private final HostState state;
  private final HostPorts ports;
  private final HostActionList actions;
  private final ProposalQueue proposals;
  private final Attachments attachments;
  private final PeerLiveness liveness;
  private final AwakeTime time = new AwakeTime();
  private final LinkedHashMap<SessionId, Counted> sessions = new LinkedHashMap<>();
  private final TreeSet<SessionId> silent = new TreeSet<>();

  /** The leaderships whose end has been proposed, with their sessions. */
  private final TreeMap<FencingToken, SessionId> proposed = new TreeMap<>();

  /**
   * When to check each session, in awake time. Only a lower bound, because renewals do not move it.
   */
  private final Deadlines<SessionId> due = new Deadlines<>();

  private long held;

  SilentSessionDetector(
      HostState state,
      HostPorts ports,
      HostActionList actions,
      ProposalQueue proposals,
      Attachments attachments,
      PeerLiveness liveness) {
    this.state = state;
    this.ports = ports;
    this.actions = actions;
    this.proposals = proposals;
    this.attachments = attachments;
    this.liveness = liveness;
  }

  /** Starts a term. The caller then passes each existing session to {@link #open}. */
  void begin() {
    end();
    time.begin(state.now());
  }

  void end() {
    sessions.clear();
    silent.clear();
    proposed.clear();
    due.clear();
    time.stop();
    held = 0;
  }

  /** Advances the awake time. Called for each event. */
  void at() {
    time.at(state.now());
  }

  /** Records that a message from any client was read. */
  void heard() {
    time.heard();
  }

  /**
   * Tracks a session that is already open when the term starts.
   *
   * <p>A client that is connected to this node hears of the term and renews immediately. If it has
   * not after half of its TTL, {@link #isLostWithLeader} decides.
   */
  void open(SessionView view) {
    Counted counted = track(view.session());
    watched(view).forEach(one -> hold(view.session(), one.token()));
    counted.streamAtReady = attachments.stream(view.session());
    if (counted.streamAtReady.isPresent() && !counted.held.isEmpty()) {
      long half = Math.min(view.ttlMillis() * 1_000_000 / 2, MAX_FIRST_RENEWAL_NANOS);
      long wait =
          Math.max(half, Math.max(MIN_FIRST_RENEWAL_NANOS, state.config().minSuspicionNanos()));
      counted.excusedUntilNanos = OptionalLong.of(time.nanos() + wait);
      due.set(view.session(), time.nanos() + wait);
    }
  }

  private static Stream<Suspectable> watched(SessionView view) {
    return view.suspectable().stream().filter(one -> !ElectionKind.of(one.election()).isJob());
  }

  void opened(SessionId session) {
    var _ = track(session);
  }

  private Counted track(SessionId session) {
    return sessions.computeIfAbsent(session, _ -> new Counted(state.config().minSuspicionNanos()));
  }

  void ended(SessionId session) {
    Counted gone = sessions.remove(session);
    if (gone != null) {
      silent.remove(session);
      due.remove(session);
      holdLess(gone.held.size());
    }
  }

  /** A renewal arrived on the session's main stream. */
  void renewed(SessionId session) {
    Counted counted = sessions.get(session);
    if (counted != null) {
      if (counted.excusedUntilNanos.isPresent()) {
        counted.excusedUntilNanos = OptionalLong.empty();
        due.remove(session);
      }
      counted.arrivals.arrived(time.nanos());
      silent.remove(session);
      watch(session, counted);
    }
  }

  /** The round-trip time of the session's stream was measured. */
  void roundTrip(SessionId session, long nanos) {
    Counted counted = sessions.get(session);
    if (counted != null) {
      counted.arrivals.roundTripNanos = nanos;
    }
  }

  /**
   * Postpones suspicion, because the session's stream ended over a certificate. The client cannot
   * renew until its next handshake is complete, which can take longer than the threshold.
   */
  void reconnecting(SessionId session) {
    Counted counted = sessions.get(session);
    if (counted != null && counted.excusedUntilNanos.isEmpty()) {
      counted.excusedUntilNanos = OptionalLong.of(time.nanos() + RECONNECT_NANOS);
    }
  }

  /** Tracks the grants and ends of {@code ON_SUSPICION} leaderships. */
  void applied(ApplyResult.SessionChange emitted) {
    if (emitted.event() instanceof SessionEvent.Granted grant
        && !ElectionKind.of(grant.election()).isJob()
        && state.state().isSuspectable(grant.election(), grant.token())) {
      hold(emitted.session(), grant.token());
    } else if (emitted.event() instanceof SessionEvent.Ended ended) {
      proposed.remove(ended.token());
      Counted counted = sessions.get(emitted.session());
      if (counted != null && counted.held.remove(ended.token())) {
        holdLess(1);
      }
    }
  }

  private void hold(SessionId session, FencingToken token) {
    Counted counted = track(session);
    if (counted.held.add(token)) {
      held++;
      time.start();
      watch(session, counted);
      if (silent.contains(session)) {
        suspect(session);
      }
    }
  }

  private void holdLess(int tokens) {
    held -= tokens;
    if (held == 0) {
      time.stop();
    }
  }

  private void watch(SessionId session, Counted counted) {
    boolean watched = due.of(session).isPresent() || silent.contains(session);
    if (!watched && !counted.held.isEmpty() && counted.arrivals.isEnough()) {
      due.set(session, counted.arrivals.lastNanos() + counted.arrivals.thresholdNanos());
    }
  }

  /** If a tick is due, checks every session whose silence may have become suspicious. */
  void woken() {
    OptionalLong late = time.tickLateNanos();
    if (late.isEmpty()) {
      return;
    }
    if (late.getAsLong() > LATE_NANOS) {
      ports.counters().add("wakeups.late", 1);
    }
    for (var one = due.pollDue(time.nanos()); one.isPresent(); one = due.pollDue(time.nanos())) {
      judge(one.get());
    }
    time.nextTick(due.next());
  }

  private void judge(SessionId session) {
    Counted counted = sessions.get(session);
    if (counted == null || counted.held.isEmpty()) {
      return;
    }
    if (counted.excusedUntilNanos.isPresent()
        && time.nanos() - counted.excusedUntilNanos.getAsLong() < 0) {
      due.set(session, counted.excusedUntilNanos.getAsLong());
      return;
    }
    if (!counted.arrivals.any && !isLostWithLeader(session, counted)) {
      return;
    }
    long silence = time.nanos() - counted.arrivals.lastNanos();
    if (silence < counted.arrivals.thresholdNanos()) {
      watch(session, counted);
      return;
    }
    silent.add(session);
    actions.warn(describe(session, counted, silence));
    suspect(session);
  }

  /**
   * A previous leader that is heard has handed over, and a client whose stream has changed may be
   * reconnecting. In both cases the client keeps its lease (L-3).
   */
  private boolean isLostWithLeader(SessionId session, Counted counted) {
    return state.followed().filter(it -> !liveness.heard().contains(it)).isPresent()
        && counted.streamAtReady.equals(attachments.stream(session));
  }

  private static String describe(SessionId session, Counted counted, long silenceNanos) {
    if (!counted.arrivals.any) {
      return String.format(
          Locale.ROOT,
          "session %s is silent: it has not renewed in the %.0f ms since this node became the"
              + " Raft leader; leaderships to revoke: %d",
          session,
          silenceNanos / NANOS_PER_MILLI,
          counted.held.size());
    }
    return String.format(
        Locale.ROOT,
        "session %s is silent: phi %.1f after %.0f ms; its last %d renewals had a"
            + " mean interval of %.0f ms and a deviation of %.0f ms, and its round trip"
            + " is %.0f ms; the threshold is %.0f ms; leaderships to revoke: %d",
        session,
        counted.arrivals.phi(silenceNanos),
        silenceNanos / NANOS_PER_MILLI,
        counted.arrivals.count(),
        counted.arrivals.meanNanos() / NANOS_PER_MILLI,
        counted.arrivals.deviationNanos() / NANOS_PER_MILLI,
        counted.arrivals.roundTripNanos / NANOS_PER_MILLI,
        counted.arrivals.thresholdNanos() / NANOS_PER_MILLI,
        counted.held.size());
  }

  private void suspect(SessionId session) {
    state.state().session(session).ifPresent(it -> watched(it).forEach(one -> end(session, one)));
  }

  private void end(SessionId session, Suspectable one) {
    if (proposed.putIfAbsent(one.token(), session) == null) {
      ports.counters().add("suspicions.silent", 1);
      proposals.propose(
          new Command.EndLeadership(one.election(), one.token(), EndReason.SILENT, state.term()));
    }
  }

  /** Reevaluates a leadership whose proposed end did not reach the log. */
  void failed(Command.EndLeadership command) {
    SessionId session = proposed.remove(command.token());
    boolean holds = state.state().isSuspectable(command.election(), command.token());
    if (session != null && holds && silent.contains(session)) {
      end(session, new Suspectable(command.election(), command.token()));
    }
  }

  OptionalLong next() {
    return time.tickAt();
  }

  /**
   * A phi accrual failure detector for one session's renewals.
   *
   * <p>The suspicion of a silence is {@code phi = -log10(P)}, where P is the probability that a
   * live session stays silent for longer. The gaps between renewals are modelled as normally
   * distributed, with the mean and deviation of the last {@value #HALF} to {@code 2 × HALF} gaps,
   * shifted by an acceptable pause. The gaps of a CPU-starved process are not normal, but have a
   * long tail. The acceptable pause is therefore the longest of those gaps minus the mean, and at
   * least {@value #ACCEPTABLE_NANOS} ns. So a client that was late gets a higher threshold: it is
   * suspected only when it exceeds that longest gap by {@value #DEVIATIONS} deviations.
   *
   * <p>A lost packet stalls the stream until TCP has repeated it, and is too rare to be learned
   * from the gaps. So the pause also includes {@value #ROUND_TRIPS} round trips.
   *
   * <p>A gap of more than twice the threshold, without the round trips and the minimum, is a pause
   * rather than jitter, and is not sampled.
   *
   * <p>Not guaranteed: that a suspected session is dead. Memory: two sets of sums per session.
   * Times are in {@link AwakeTime}, not clock time.
   *
   * <p>Source: Hayashibara et al., The φ accrual failure detector, SRDS 2004.
   */
  static final class RenewalArrivals {
    /** The number of gaps in each half of the window. */
    static final int HALF = 64;

    /** The minimum number of gaps before a session can be suspected. */
    static final int ENOUGH = 32;

    /**
     * The minimum acceptable pause, which a live process may have without any earlier sign of it.
     */
    static final long ACCEPTABLE_NANOS = 80_000_000;

    /**
     * The minimum deviation. Timers and networks have this much jitter, even if a quiet period
     * shows less.
     */
    static final long MIN_DEVIATION_NANOS = 20_000_000;

    /** Until there are enough samples, a longer gap than this is discarded as an outlier. */
    private static final long MAX_FIRST_GAP_NANOS = 1_000_000_000;

    /**
     * The number of standard deviations at which a normal distribution's tail is 10^-8, so phi is
     * 8.
     */
    static final double DEVIATIONS = 5.612;

    /** A retransmission takes up to two round trips, and can itself be lost. */
    static final int ROUND_TRIPS = 4;

    /** The sums over one half of the window, in microseconds so that squares fit. */
    private static final class Half {
      private static final long NANOS = 1_000;

      private int count;
      private long sum;
      private long squares;
      private long longest;

      private void add(long gapNanos) {
        long gap = gapNanos / NANOS;
        count++;
        sum += gap;
        squares += gap * gap;
        longest = Math.max(longest, gap);
      }
    }

    private final long minThresholdNanos;
    private Half older = new Half();
    private Half newer = new Half();
    private boolean any;
    private long lastNanos;
    private long roundTripNanos;

    RenewalArrivals(long minThresholdNanos) {
      this.minThresholdNanos = minThresholdNanos;
    }

    /** Records a renewal at this awake time. */
    void arrived(long ownNanos) {
      if (any) {
        learn(ownNanos - lastNanos);
      }
      any = true;
      lastNanos = ownNanos;
    }

    private void learn(long gapNanos) {
      long atMost = isEnough() ? 2 * learnedNanos() : MAX_FIRST_GAP_NANOS;
      if (gapNanos > atMost) {
        return;
      }
      if (newer.count == HALF) {
        older = newer;
        newer = new Half();
      }
      newer.add(gapNanos);
    }

    /** Whether there are enough samples to evaluate a silence. */
    boolean isEnough() {
      return count() >= ENOUGH;
    }

    /** When the last renewal arrived. Valid only after the first. */
    long lastNanos() {
      return lastNanos;
    }

    /** The silence for which the session is suspected: until phi is 8, or the minimum. */
    long thresholdNanos() {
      return Math.max(learnedNanos() + ROUND_TRIPS * roundTripNanos, minThresholdNanos);
    }

    private long learnedNanos() {
      return (long) (meanNanos() + acceptableNanos() + DEVIATIONS * deviationNanos());
    }

    /** The suspicion level of a silence. */
    double phi(long silenceNanos) {
      long unexplainedNanos = silenceNanos - ROUND_TRIPS * roundTripNanos;
      double y = (unexplainedNanos - meanNanos() - acceptableNanos()) / deviationNanos();
      return y < 0 ? -StrictMath.log10(1 - tail(-y)) : -StrictMath.log10(tail(y));
    }

    /**
     * The tail of a standard normal distribution above {@code y}, by Laplace's continued fraction.
     */
    private static double tail(double y) {
      double fraction = y + 1;
      for (int k = 100; k > 0; k--) {
        fraction = y + k / fraction;
      }
      return StrictMath.exp(-y * y / 2) / (StrictMath.sqrt(2 * StrictMath.PI) * fraction);
    }

    int count() {
      return older.count + newer.count;
    }

    double meanNanos() {
      return count() == 0 ? 0 : (double) (older.sum + newer.sum) * Half.NANOS / count();
    }

    double deviationNanos() {
      double mean = meanNanos() / Half.NANOS;
      double squares = (double) (older.squares + newer.squares) / Math.max(count(), 1);
      double deviation = StrictMath.sqrt(Math.max(squares - mean * mean, 0)) * Half.NANOS;
      return Math.max(deviation, MIN_DEVIATION_NANOS);
    }

    private double acceptableNanos() {
      double longest = (double) Math.max(older.longest, newer.longest) * Half.NANOS;
      return Math.max(longest - meanNanos(), ACCEPTABLE_NANOS);
    }
  }
}
