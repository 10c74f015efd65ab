package dev.incumbent.gameday;

import dev.incumbent.gameday.config.AbortCause;
import dev.incumbent.gameday.config.Slos;
import dev.incumbent.gameday.observation.Timeline;
import dev.incumbent.gameday.scenario.GameDayContext;
import java.time.Duration;

/** Aborts the game day as soon as an SLO is violated. Runs on its own thread. */
final class SloWatch implements Runnable {
  private static final long POLL_MILLIS = 20;

  private final Slos slos;
  private final GameDayContext context;
  private final AbortSignal abort;

  SloWatch(Slos slos, GameDayContext context, AbortSignal abort) {
    this.slos = slos;
    this.context = context;
    this.abort = abort;
  }

  @Override
  public void run() {
    try {
      while (abort.reason().isEmpty()) {
        check();
        Thread.sleep(POLL_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void check() {
    Timeline timeline = context.timeline();
    Duration promotion =
        GameDayReport.longest(GameDayReport.promotions(timeline.events(), System.nanoTime()));
    slos
        .outcomes(
            Duration.ofNanos(timeline.leaderlessNanos()), promotion, context.unavailable().worst())
        .stream()
        .filter(Slos.Outcome::broken)
        .findFirst()
        .ifPresent(slo ->
            abort.abort(
                "the " + slo.name() + " SLO of " + slo.allowed().toMillis() + " ms was violated",
                AbortCause.SLO_VIOLATED));
  }
}
