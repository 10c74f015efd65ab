package dev.incumbent.core.node;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.StateView.SessionView;
import dev.incumbent.core.machine.StateView.Suspectable;
import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Ends, one by one, the {@code ON_SUSPICION} leaderships of a session that has been suspiciously
 * silent. It never ends the session or its other leaderships. Each session's renewals are recorded
 * from when this node becomes the leader, and {@link RenewalArrivals} evaluates them in {@link
 * AwakeTime}.
 *
 * <pre>
 * session   event                                                    next      what follows
 * -         ready, or the session opened                             counted
 * counted   a renewal arrives                                        counted
 * counted   holds such a leadership, silent for longer than a fuse   silent    EndLeadership for each
 * silent    a grant                                                  silent    EndLeadership
 * silent    EndLeadership failed, same term                          silent    EndLeadership
 * silent    a renewal arrives                                        counted
 * any       the session ended, or the term did                       -
 * </pre>
 *
 * <p>Silence is evaluated only at a tick, because by then everything that reached the node before
 * the tick has been read.
 */
final class SilentSessionDetector {
  /** A tick that is later than this is counted as late. */
  static final long LATE_NANOS = 20_000_000;

  private static final double NANOS_PER_MILLI = 1e6;

  private static final class Counted {
    private final RenewalArrivals arrivals = new RenewalArrivals();
    private final TreeSet<FencingToken> held = new TreeSet<>();
  }

  private final HostState state;
  private final HostPorts ports;
  private final HostActionList actions;
  private final ProposalQueue proposals;
  private final AwakeTime time = new AwakeTime();
  private final LinkedHashMap<SessionId, Counted> sessions = new LinkedHashMap<>();
  private final TreeSet<SessionId> silent = new TreeSet<>();

  /** The leaderships whose end is proposed, and whose they are. */
  private final TreeMap<FencingToken, SessionId> proposed = new TreeMap<>();

  /** By own time, and a lower bound only: it is not moved at each renewal. */
  private final Deadlines<SessionId> due = new Deadlines<>();

  private long held;

  SilentSessionDetector(
      HostState state, HostPorts ports, HostActionList actions, ProposalQueue proposals) {
    this.state = state;
    this.ports = ports;
    this.actions = actions;
    this.proposals = proposals;
  }

  /** A term begins; the sessions that there are follow. */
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

  /** It is another time: told at each event. */
  void at() {
    time.at(state.now());
  }

  /** Something of some client was read. */
  void heard() {
    time.heard();
  }

  /** A session is open as a term begins. */
  void open(SessionView view) {
    opened(view.session());
    view.suspectable().forEach(one -> hold(view.session(), one.token()));
  }

  void opened(SessionId session) {
    sessions.putIfAbsent(session, new Counted());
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
      counted.arrivals.arrived(time.nanos());
      silent.remove(session);
      watch(session, counted);
    }
  }

  /** An entry told a session something: perhaps that it holds, or no longer holds, a leadership. */
  void applied(ApplyResult.Told told) {
    if (told.event() instanceof SessionEvent.Granted grant
        && state.state().isSuspectable(grant.election(), grant.token())) {
      hold(told.session(), grant.token());
    } else if (told.event() instanceof SessionEvent.Ended ended) {
      proposed.remove(ended.token());
      Counted counted = sessions.get(told.session());
      if (counted != null && counted.held.remove(ended.token())) {
        holdLess(1);
      }
    }
  }

  private void hold(SessionId session, FencingToken token) {
    Counted counted = sessions.computeIfAbsent(session, s -> new Counted());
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
      due.set(session, counted.arrivals.lastNanos() + counted.arrivals.fuseNanos());
    }
  }

  /** The host was woken: judges every silence that may be suspicious, if it is a tick. */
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
    long silence = time.nanos() - counted.arrivals.lastNanos();
    if (silence < counted.arrivals.fuseNanos()) {
      watch(session, counted);
      return;
    }
    silent.add(session);
    actions.warn(describe(session, counted, silence));
    suspect(session);
  }

  private static String describe(SessionId session, Counted counted, long silenceNanos) {
    return String.format(
        Locale.ROOT,
        "session %s is silent: phi %.1f after %.0f ms; its last %d renewals had a"
            + " mean interval of %.0f ms and a deviation of %.0f ms, which gives a"
            + " threshold of %.0f ms; leaderships to revoke: %d",
        session,
        counted.arrivals.phi(silenceNanos),
        silenceNanos / NANOS_PER_MILLI,
        counted.arrivals.count(),
        counted.arrivals.meanNanos() / NANOS_PER_MILLI,
        counted.arrivals.deviationNanos() / NANOS_PER_MILLI,
        counted.arrivals.fuseNanos() / NANOS_PER_MILLI,
        counted.held.size());
  }

  private void suspect(SessionId session) {
    List<Suspectable> all =
        state.state().session(session).map(SessionView::suspectable).orElse(List.of());
    for (Suspectable one : all) {
      end(session, one);
    }
  }

  private void end(SessionId session, Suspectable one) {
    if (proposed.putIfAbsent(one.token(), session) == null) {
      ports.counters().add("suspicions.silent", 1);
      proposals.propose(
          new Command.EndLeadership(one.election(), one.token(), EndReason.SILENT, state.term()));
    }
  }

  /** An end that was proposed did not get into the log: it is judged anew. */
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
   * How regularly one session's renewals arrive, and from which silence on it is to be suspected.
   *
   * <p>Phi accrual: the suspicion of a silence is {@code phi = -log10(P)}, where P is the
   * probability that a session which is alive is silent for longer, if the gaps between its
   * renewals are normally distributed with the mean and the deviation of the last {@value #HALF} to
   * {@code 2 × HALF} of them, shifted by an acceptable pause. The gaps of a process that is starved
   * of a processor are not normal, they have a long tail; so the acceptable pause is what the
   * longest of those gaps exceeded the mean by, and {@value #ACCEPTABLE_NANOS} ns at least. A
   * client that was late gets a longer fuse: it is suspected only when it is later than it ever
   * was, by {@value #DEVIATIONS} deviations.
   *
   * <p>A silence of more than twice the fuse was no lateness but a pause, and is not learned from.
   *
   * <p>NOT guaranteed: that who is suspected is not alive. Memory: two sums a session. Time: {@link
   * AwakeTime}, not the clock's.
   *
   * <p>Source: Hayashibara et al., The φ accrual failure detector, SRDS 2004.
   */
  static final class RenewalArrivals {
    /** Gaps in each of the two halves of the window. */
    static final int HALF = 64;

    /** Gaps without which nobody is suspected. */
    static final int ENOUGH = 32;

    /** A process that lives may be this late without having been so before. */
    static final long ACCEPTABLE_NANOS = 80_000_000;

    /** Timers and networks are not more regular than this, whatever a quiet time looks like. */
    static final long MIN_DEVIATION_NANOS = 20_000_000;

    /**
     * A renewal later than this, before there are enough of them, is none that is to be expected.
     */
    private static final long MAX_FIRST_GAP_NANOS = 1_000_000_000;

    /** So many standard deviations beyond the mean lie 10^-8 of a normal distribution: phi is 8. */
    static final double DEVIATIONS = 5.612;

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

    private Half older = new Half();
    private Half newer = new Half();
    private boolean any;
    private long lastNanos;

    /** A renewal arrived. */
    void arrived(long ownNanos) {
      if (any) {
        learn(ownNanos - lastNanos);
      }
      any = true;
      lastNanos = ownNanos;
    }

    private void learn(long gapNanos) {
      long atMost = isEnough() ? 2 * fuseNanos() : MAX_FIRST_GAP_NANOS;
      if (gapNanos > atMost) {
        return;
      }
      if (newer.count == HALF) {
        older = newer;
        newer = new Half();
      }
      newer.add(gapNanos);
    }

    /** Whether a silence can be judged. */
    boolean isEnough() {
      return count() >= ENOUGH;
    }

    /** When the last one arrived; not to be asked before the first. */
    long lastNanos() {
      return lastNanos;
    }

    /** How long a silence is suspicious: phi is 8 from there on. */
    long fuseNanos() {
      return (long) (meanNanos() + acceptableNanos() + DEVIATIONS * deviationNanos());
    }

    /** The suspicion of a silence. */
    double phi(long silenceNanos) {
      double y = (silenceNanos - meanNanos() - acceptableNanos()) / deviationNanos();
      return y < 0 ? -StrictMath.log10(1 - tail(-y)) : -StrictMath.log10(tail(y));
    }

    /** The part of a standard normal distribution above {@code y}: Laplace's continued fraction. */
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
