package dev.incumbent.core.session;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.session.CandidacySettings.PreferenceSettings;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import java.util.Optional;

/**
 * Lets a waiting candidate take over from a holder of lower priority. Not thread-safe.
 *
 * <p>The candidate asks only after it has campaigned continuously for {@code after}, and has seen
 * the same leadership last for {@code interval}. A preferred candidate that comes and goes
 * therefore causes at most one change per interval, whichever processes restart. All times are
 * measured on its own clock. The coordinator compares the priorities, and forwards the request to
 * the holder like an operator's (S-5).
 *
 * <pre>
 * event                                 action
 * joins the queue                       query the holder
 * first reply                           query again after max(after, interval)
 * a different holder of lower priority  query again after interval
 * the same holder of lower priority     it is asked to hand over; query again after interval
 * no holder of lower priority           forget the last holder; query again after interval
 * granted, or leaves the queue          stop
 * </pre>
 */
final class PriorityTakeover {
  private final CandidacyContext context;
  private final long candidacy;
  private final Optional<PreferenceSettings> settings;

  /**
   * The token of the leadership of lower priority that the last reply showed, if any. The next
   * request names it, and the coordinator asks for a hand-over only if it still leads, which proves
   * that it has lasted for the interval.
   */
  private Optional<FencingToken> lowerHolder = Optional.empty();

  /**
   * The campaign, from its acceptance until the candidate leaves the queue or is granted. Requests
   * are made only while it is present, which it never is without {@link #settings}.
   */
  private Optional<Operation.Campaign> queued = Optional.empty();

  /**
   * Whether no reply has arrived since the candidate joined the queue. The wait after that reply
   * also covers {@code after}. Valid while {@link #queued} is present.
   */
  private boolean awaitsFirstReply;

  /**
   * Increases with each request and with {@link #end}. A reply of an earlier round is ignored,
   * because it may describe a time before the candidate rejoined.
   */
  private long round;

  /**
   * Until this time, requests name no leadership, and so cause no hand-over. Only {@link #defer}
   * moves it, and never back.
   */
  private long notBeforeNanos;

  PriorityTakeover(
      CandidacyContext context, long candidacy, Optional<PreferenceSettings> settings) {
    this.context = context;
    this.candidacy = candidacy;
    this.settings = settings;
    notBeforeNanos = context.step().nanos();
  }

  /** Only queries the holder for this long, also after rejoining the queue. */
  void defer(long delayNanos) {
    long nowNanos = context.step().nanos();
    notBeforeNanos = nowNanos + Math.max(delayNanos, notBeforeNanos - nowNanos);
  }

  /** Starts when the candidate has joined the queue. */
  void begin(Operation.Campaign campaign) {
    if (settings.isPresent() && queued.isEmpty()) {
      queued = Optional.of(campaign);
      awaitsFirstReply = true;
      lowerHolder = Optional.empty();
      ask();
    }
  }

  /** Stops when the candidate leaves the queue. */
  void end() {
    queued = Optional.empty();
    round++;
    context.step().timers().cancel(timer());
  }

  private void ask() {
    round++;
    Operation.Campaign campaign = queued.orElseThrow();
    Optional<FencingToken> against =
        lowerHolder.filter(_ -> context.step().nanos() - notBeforeNanos >= 0);
    context.submit(
        new Operation.Prefer(campaign.election(), campaign.candidate(), against),
        new PreferenceAnswer(round));
  }

  private void seen(Optional<FencingToken> lower) {
    lowerHolder = lower;
    PreferenceSettings how = settings.orElseThrow();
    long wait =
        awaitsFirstReply ? Math.max(how.afterNanos(), how.intervalNanos()) : how.intervalNanos();
    awaitsFirstReply = false;
    context.step().after(timer(), wait, this::ask);
  }

  private ClientTimers.Key timer() {
    return new ClientTimers.Key(ClientTimers.Kind.PREFERENCE, candidacy);
  }

  private final class PreferenceAnswer implements PendingRequest.Sink {
    private final long ofRound;

    PreferenceAnswer(long ofRound) {
      this.ofRound = ofRound;
    }

    @Override
    public void answered(OperationResult result) {
      if (queued.isPresent() && ofRound == round) {
        seen(
            result instanceof OperationResult.Noted noted
                ? Optional.of(noted.token())
                : Optional.empty());
      }
    }

    @Override
    public void failed(Failure failure) {
      answered(new OperationResult.Done());
    }
  }
}
