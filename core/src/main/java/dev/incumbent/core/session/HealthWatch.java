package dev.incumbent.core.session;

import dev.incumbent.core.protocol.Invariant;
import dev.incumbent.core.session.CandidacySettings.HealthSettings;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Schedules a candidate's health checks, and decides from their results whether it may campaign.
 * Not thread-safe.
 *
 * <p>A check that exceeds its timeout counts as failed, and counts again in each period in which it
 * is still running. No second check starts alongside it, and its late result is ignored.
 *
 * <pre>
 * state    event                                  next     notifies
 * UNKNOWN  healthyAfter consecutive passes        FIT      yes
 * UNKNOWN  a failed check                         UNKNOWN  the first time
 * FIT      unhealthyAfter consecutive failures    UNFIT    yes
 * UNFIT    healthyAfter consecutive passes, then  FIT      yes
 *          the hold time without a failure
 * </pre>
 */
final class HealthWatch {
  private enum State {
    UNKNOWN,
    FIT,
    UNFIT
  }

  private final ClientStep step;
  private final long candidacy;
  private final Optional<HealthSettings> settings;
  private final Runnable changed;
  private State state;

  /**
   * Whether any check has failed. It tells a candidate that is {@code UNKNOWN} because it fails
   * from one that has only not passed often enough yet.
   */
  private boolean everFailed;

  /** Whether the host has not returned the result of {@link #check}, even if that has timed out. */
  private boolean running;

  /**
   * Whether {@link #check} has timed out. It has then been counted as failed, so its result is
   * ignored.
   */
  private boolean late;

  /** The number of the latest check started; 0 before the first. A result must carry it. */
  private long check;

  /** The failures since the last pass, including timeouts and each period that a check hangs. */
  private int failedInARow;

  /** The passes since the last failure. */
  private int passedInARow;

  /**
   * When the passes in a row reached {@code healthyAfter}, which starts the hold time. A failure
   * clears it. Read only while the state is not {@code FIT}.
   */
  private OptionalLong healthySinceNanos = OptionalLong.empty();

  /**
   * The cause at the last notification, for messages; empty in {@code FIT}. Later failures do not
   * update it.
   */
  private String why = "not known to be healthy yet";

  HealthWatch(
      ClientStep step, long candidacy, Optional<HealthSettings> settings, Runnable changed) {
    this.step = step;
    this.candidacy = candidacy;
    this.settings = settings;
    this.changed = changed;
    state = settings.isPresent() ? State.UNKNOWN : State.FIT;
  }

  /** Starts the first check, if a health check is configured. */
  void begin() {
    settings.ifPresent(this::next);
  }

  void end() {
    step.timers().cancel(timer(ClientTimers.Kind.HEALTH));
    step.timers().cancel(timer(ClientTimers.Kind.HEALTH_TIMEOUT));
  }

  /** Whether the candidate may campaign. */
  boolean isFit() {
    return state == State.FIT;
  }

  /** Whether the candidate is known to be unhealthy, as opposed to not yet checked. */
  boolean isUnfit() {
    return state != State.FIT && everFailed;
  }

  /** A human-readable reason why the candidate may not campaign. */
  String why() {
    return why;
  }

  /** Handles the result of a check. {@code failure} is empty if it passed. */
  void checked(long number, Optional<String> failure) {
    if (settings.isEmpty() || number != check || !running) {
      return;
    }
    running = false;
    if (late) {
      return;
    }
    step.timers().cancel(timer(ClientTimers.Kind.HEALTH_TIMEOUT));
    if (failure.isPresent()) {
      failed(settings.get(), failure.get());
    } else {
      passed(settings.get());
    }
  }

  private void next(HealthSettings how) {
    step.after(timer(ClientTimers.Kind.HEALTH), how.periodNanos(), () -> next(how));
    if (running) {
      failed(how, "its health check " + check + " has not returned");
      return;
    }
    running = true;
    late = false;
    check++;
    step.after(timer(ClientTimers.Kind.HEALTH_TIMEOUT), how.timeoutNanos(), () -> timedOut(how));
    step.act(new ClientAction.CheckHealth(candidacy, check));
  }

  private void timedOut(HealthSettings how) {
    late = true;
    failed(how, "no response within " + how.timeoutNanos() / 1_000_000 + " ms");
  }

  private void passed(HealthSettings how) {
    failedInARow = 0;
    passedInARow++;
    if (state == State.FIT || passedInARow < how.healthyAfter()) {
      return;
    }
    if (healthySinceNanos.isEmpty()) {
      healthySinceNanos = OptionalLong.of(step.nanos());
    }
    long held = step.nanos() - healthySinceNanos.getAsLong();
    if (state == State.UNKNOWN || held >= how.holdNanos()) {
      become(State.FIT, "");
    }
  }

  private void failed(HealthSettings how, String reason) {
    boolean first = !everFailed;
    everFailed = true;
    passedInARow = 0;
    healthySinceNanos = OptionalLong.empty();
    failedInARow++;
    if (state == State.FIT && failedInARow >= how.unhealthyAfter()) {
      become(State.UNFIT, "unhealthy: " + reason);
    } else if (state == State.UNKNOWN && first) {
      become(State.UNKNOWN, "unhealthy: " + reason);
    }
  }

  void checkInvariants() {
    int limit = settings.map(HealthSettings::unhealthyAfter).orElse(1);
    Invariant.check(!isFit() || failedInARow < limit, "a candidate that keeps failing is not fit");
    Invariant.check(
        healthySinceNanos.isEmpty() || failedInARow == 0, "a failure ends the hold time");
  }

  private void become(State next, String reason) {
    state = next;
    why = reason;
    changed.run();
  }

  private ClientTimers.Key timer(ClientTimers.Kind kind) {
    return new ClientTimers.Key(kind, candidacy);
  }
}
