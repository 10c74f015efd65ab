package dev.incumbent.client;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.spi.Secrets;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks problems that prevent candidates from leading although the coordinator is available, such
 * as a fence whose scope is missing. Each problem is logged once and stays in the client's health
 * until it is cleared.
 *
 * <p>A problem is cleared when the candidate leads or leaves. It is also cleared if the candidate
 * has not run into it for a while, which means that another candidate is leading.
 *
 * <p>A missing permission ends a candidacy, so it is kept by the candidate's place instead. It is
 * cleared when a later candidacy leads there, or none has been denied for a while.
 *
 * <p>Thread-safe.
 */
final class LeadObstacles {
  private static final Logger LOG = System.getLogger("dev.incumbent.client");

  private record Obstacle(String why, ScheduledFuture<?> end) {}

  private final TreeMap<Long, Obstacle> byCandidacy = new TreeMap<>();
  private final TreeMap<String, Obstacle> denials = new TreeMap<>();
  private final Duration lasts;
  private final Consumer<Optional<String>> health;
  private final ScheduledExecutorService timer =
      Daemon.timer(task -> Daemon.thread("incumbent-health-timer", task));

  /**
   * @param lasts how long a problem is reported after a waiting candidate last ran into it
   * @param health receives the current problem of any candidate
   */
  LeadObstacles(Duration lasts, Consumer<Optional<String>> health) {
    this.lasts = lasts;
    this.health = health;
  }

  synchronized void met(ClientAction.CannotLead obstacle) {
    long candidacy = obstacle.candidacy();
    String why = Secrets.mask(obstacle.why());
    ScheduledFuture<?> end =
        timer.schedule(() -> over(candidacy), lasts.toNanos(), TimeUnit.NANOSECONDS);
    Obstacle before = byCandidacy.put(candidacy, new Obstacle(why, end));
    if (before != null) {
      before.end().cancel(false);
    }
    if (before == null || !isSame(before.why(), why)) {
      LOG.log(Level.WARNING, why);
    }
    tellHealth();
  }

  /** Ignores numbers, because tokens and times differ on each attempt. */
  private static boolean isSame(String one, String other) {
    return one.replaceAll("\\d+", "").equals(other.replaceAll("\\d+", ""));
  }

  synchronized void over(long candidacy) {
    clear(byCandidacy.remove(candidacy));
  }

  /** Not logged, because the candidacy fails with the same message. */
  synchronized void denied(String place, String why) {
    ScheduledFuture<?> end =
        timer.schedule(() -> permitted(place), lasts.toNanos(), TimeUnit.NANOSECONDS);
    Obstacle before = denials.put(place, new Obstacle(why, end));
    if (before != null) {
      before.end().cancel(false);
    }
    tellHealth();
  }

  synchronized void permitted(String place) {
    clear(denials.remove(place));
  }

  private void clear(@Nullable Obstacle removed) {
    if (removed != null) {
      removed.end().cancel(false);
      tellHealth();
    }
  }

  private void tellHealth() {
    health.accept(
        Stream.concat(denials.values().stream(), byCandidacy.values().stream())
            .findFirst()
            .map(Obstacle::why));
  }
}
