package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.election.ElectionView;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Estimates from wall-clock timestamps whether an election is stalled by dead processes. The holder
 * stores its wall clock with each write, and so with each renewal. For a quiescent record, that is
 * the write of the heartbeat record.
 *
 * <p>A timestamp is advisory: it is compared with another machine's clock, so it never ends a lease
 * or a delay (S-2). It only decides whether one is worth watching, and what is displayed. Once this
 * process has seen the holder renew, its own monotonic clock replaces the timestamp.
 *
 * <p>A slow leader clock costs a caller one renewal interval, and a fast one delays the watch. A
 * lock delay is overdue once the end that started it is older than the delay.
 */
public final class RenewalAge {
  /** The name of the hint. */
  static final String HINT = "at";

  private final RecordStep step;
  private final RecordState state;
  private final ObservedDeadlines deadlines;
  private final OptionalLong heartbeatAgeMillis;

  public RenewalAge(RecordStep step, RecordState state, ObservedDeadlines deadlines) {
    this(step, state, deadlines, deadlines.heartbeats().ageMillis(state));
  }

  /**
   * @param heartbeatAgeMillis the age of the last heartbeat that renewed a quiescent record
   */
  public RenewalAge(
      RecordStep step,
      RecordState state,
      ObservedDeadlines deadlines,
      OptionalLong heartbeatAgeMillis) {
    this.heartbeatAgeMillis = heartbeatAgeMillis;
    this.step = step;
    this.state = state;
    this.deadlines = deadlines;
  }

  /** The age of the last renewal; empty without a holder, or if that is not known. */
  public OptionalLong ageMillis() {
    return LongStream.concat(writeAgeMillis().stream(), heartbeatAgeMillis.stream()).min();
  }

  private OptionalLong writeAgeMillis() {
    long watchedMillis = deadlines.writeAgeMillis(step.nanos());
    if (deadlines.sawRenewal()) {
      return OptionalLong.of(watchedMillis);
    }
    return state.holderHint(HINT).filter(text -> text.matches("-?[0-9]{1,18}")).stream()
        .mapToLong(
            text -> Math.max(watchedMillis, step.ageMillis(state.name(), Long.parseLong(text))))
        .findFirst();
  }

  /**
   * Whether the holder seems dead: it has not renewed for its TTL. If a stored record has no
   * timestamp, its grant is taken for its last renewal until it is seen to renew.
   */
  boolean isHolderOverdue() {
    return state
        .view()
        .flatMap(ElectionView::holder)
        .filter(it -> ageMillis().orElse(step.wallMillis() - it.grantedAtMillis()) > it.ttlMillis())
        .isPresent();
  }

  /** Whether a lock delay seems to have passed without any process watching it. */
  boolean isLockDelayOverdue() {
    Optional<ElectionView> view = state.view();
    long endedAtMillis =
        view.flatMap(it -> it.history().stream().findFirst())
            .map(ElectionView.Past::endedAtMillis)
            .orElse(0L);
    return view.flatMap(it -> it.conditions().lockDelay())
        .filter(delay -> step.wallMillis() - endedAtMillis > delay.millis())
        .isPresent();
  }

  /** Whether a candidate that keeps watching will probably unblock the election. */
  public boolean isStalled() {
    boolean paused = state.view().filter(it -> it.conditions().paused()).isPresent();
    boolean untaken = state.isOpen() && !state.turns().isEmpty();
    return !paused && (untaken || isHolderOverdue() || isLockDelayOverdue());
  }
}
