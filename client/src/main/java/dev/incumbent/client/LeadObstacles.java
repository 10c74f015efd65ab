package dev.incumbent.client;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.spi.Secrets;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the client's health why a candidate cannot lead although the coordinator is available,
 * for example because its fence's scope is missing. Health shows one obstacle, denials first.
 *
 * <p>An obstacle expires unless it is reported or renewed within the retention time, because {@link
 * ClaimRecovery} cannot check every cause.
 *
 * <p>Thread-safe.
 */
final class LeadObstacles {
  private static final Logger LOG = System.getLogger("dev.incumbent.client");

  /** Its expiry is cancelled when it is replaced or removed. */
  private record Obstacle(String cause, ScheduledFuture<?> expiry) {}

  /** Each candidacy's latest obstacle, until it leads, ends, or finds its fences working. */
  private final Map<Long, Obstacle> byCandidacy = new TreeMap<>();

  /**
   * Missing permissions. A denial ends its candidacy, so the key is the place: the names of the
   * election and the candidate. It is removed when a later candidacy is elected in that place.
   */
  private final Map<String, Obstacle> denials = new TreeMap<>();

  private final Duration retention;
  private final Consumer<Optional<String>> health;
  private final ScheduledExecutorService timer =
      Daemon.timer(task -> Daemon.thread("incumbent-health-timer", task));

  LeadObstacles(Duration retention, Consumer<Optional<String>> health) {
    this.retention = retention;
    this.health = health;
  }

  /** Also logs the obstacle, unless the candidacy already has the same one. */
  synchronized void report(ClientAction.CannotLead obstacle) {
    long candidacy = obstacle.candidacy();
    String cause = Secrets.mask(obstacle.why());
    Obstacle previous = put(byCandidacy, candidacy, cause);
    if (previous == null || !isSame(previous.cause(), cause)) {
      LOG.log(Level.WARNING, cause);
    }
    updateHealth();
  }

  /** Ignores numbers, because tokens and times differ on each attempt. */
  private static boolean isSame(String one, String other) {
    return one.replaceAll("\\d+", "").equals(other.replaceAll("\\d+", ""));
  }

  synchronized boolean has(long candidacy) {
    return byCandidacy.containsKey(candidacy);
  }

  /** Restarts the retention of the candidacy's obstacle, if it has one, and returns its cause. */
  synchronized Optional<String> renew(long candidacy) {
    Optional<String> cause = Optional.ofNullable(byCandidacy.get(candidacy)).map(Obstacle::cause);
    cause.ifPresent(it -> put(byCandidacy, candidacy, it));
    return cause;
  }

  void clear(long candidacy) {
    remove(byCandidacy, candidacy);
  }

  /** Not logged, because the candidacy fails with the same message. */
  synchronized void reportDenial(String place, String cause) {
    put(denials, place, cause);
    updateHealth();
  }

  void clearDenial(String place) {
    remove(denials, place);
  }

  private <K> @Nullable Obstacle put(Map<K, Obstacle> obstacles, K key, String cause) {
    ScheduledFuture<?> expiry =
        timer.schedule(() -> remove(obstacles, key), retention.toNanos(), TimeUnit.NANOSECONDS);
    Obstacle previous = obstacles.put(key, new Obstacle(cause, expiry));
    if (previous != null) {
      previous.expiry().cancel(false);
    }
    return previous;
  }

  private synchronized <K> void remove(Map<K, Obstacle> obstacles, K key) {
    Obstacle removed = obstacles.remove(key);
    if (removed != null) {
      removed.expiry().cancel(false);
      updateHealth();
    }
  }

  private void updateHealth() {
    health.accept(
        Stream.concat(denials.values().stream(), byCandidacy.values().stream())
            .findFirst()
            .map(Obstacle::cause));
  }
}
