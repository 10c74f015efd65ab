package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.election.ElectionName;
import dev.incumbent.threads.internal.Daemon;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Watches for changes. The watch is restarted when it ends, and once a minute in case it ended
 * silently. Each watch starts with the current state of every Lease, so no change is missed. If
 * watches are denied, retries back off.
 *
 * <p>Threads: the library's threads call the consumer; a dedicated thread starts watches.
 */
final class LeaseWatch {
  private static final Logger LOG = System.getLogger(LeaseWatch.class.getName());
  private static final long RETRY_MILLIS = 500;
  private static final long LONGEST_RETRY_MILLIS = 16_000;
  private static final long LONGEST_SECONDS = 60;

  private final LeaseApi api;
  private final Consumer<ElectionName> changed;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile CountDownLatch ended = closed;
  private volatile boolean hasHeard;
  private String said = "";

  private LeaseWatch(LeaseApi api, Consumer<ElectionName> changed) {
    this.api = api;
    this.changed = changed;
  }

  static LeaseWatch start(LeaseApi api, Consumer<ElectionName> changed) {
    LeaseWatch watch = new LeaseWatch(api, changed);
    Daemon.thread("incumbent-kubernetes-watch", Daemon.lasting(watch::run)).start();
    return watch;
  }

  void close() {
    closed.countDown();
    ended.countDown();
  }

  private void run() {
    try {
      long pauseMillis = RETRY_MILLIS;
      while (closed.getCount() > 0) {
        hasHeard = false;
        long askedMillis = watch().toMillis();
        pauseMillis = hasHeard ? RETRY_MILLIS : pauseMillis;
        closed.await(Math.max(pauseMillis, askedMillis), TimeUnit.MILLISECONDS);
        pauseMillis = Math.min(2 * pauseMillis, LONGEST_RETRY_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs one watch, and returns the delay that the server requested before the next. */
  private Duration watch() throws InterruptedException {
    CountDownLatch end = new CountDownLatch(1);
    ended = end;
    try {
      Watch watch = api.labelled().watch(new Ear(end));
      said = "";
      try {
        boolean hasEnded = closed.getCount() == 0 || end.await(LONGEST_SECONDS, TimeUnit.SECONDS);
        LOG.log(Level.DEBUG, hasEnded ? "the watch has ended" : "restarting the watch");
      } finally {
        watch.close();
      }
    } catch (KubernetesClientException e) {
      say(e);
      return api.retryAfter(e).orElse(Duration.ZERO);
    } catch (IllegalStateException e) {
      // The library throws this if the client was closed in the meantime.
      LOG.log(Level.DEBUG, "the watch has ended", e);
    }
    return Duration.ZERO;
  }

  /** Logs a denied watch once. The store's other calls report an unreachable server. */
  private void say(KubernetesClientException e) {
    String why = ApiErrors.explain(e);
    if (e.getCode() == ApiErrors.FORBIDDEN && !why.equals(said)) {
      LOG.log(
          Level.WARNING,
          "the Role does not allow watch on all Leases ({0}), so changes are detected by"
              + " polling",
          why);
    }
    said = why;
  }

  private final class Ear implements Watcher<Lease> {
    private final CountDownLatch end;

    Ear(CountDownLatch end) {
      this.end = end;
    }

    @Override
    public void eventReceived(Action action, Lease lease) {
      hasHeard = true;
      Optional.ofNullable(lease.getMetadata().getAnnotations())
          .map((Map<String, String> it) -> it.get(LeaseFormat.ELECTION))
          .ifPresent(name -> changed.accept(new ElectionName(name)));
    }

    @Override
    public void onClose() {
      end.countDown();
    }

    @Override
    public void onClose(WatcherException cause) {
      end.countDown();
    }
  }
}
