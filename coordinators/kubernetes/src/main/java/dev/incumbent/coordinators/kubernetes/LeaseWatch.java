package dev.incumbent.coordinators.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.incumbent.election.ElectionName;
import dev.incumbent.threads.internal.Daemon;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Watches for changes. The watch is restarted when it ends, and once a minute in case it ended
 * silently. Each watch starts with the current state of every Lease, so no change is missed. If
 * watches are denied, retries back off.
 *
 * <p>Threads: a dedicated daemon thread calls the consumer.
 */
final class LeaseWatch {
  private static final Logger LOG = System.getLogger(LeaseWatch.class.getName());
  private static final long RETRY_MILLIS = 500;
  private static final long LONGEST_RETRY_MILLIS = 16_000;
  private static final Duration LONGEST = Duration.ofMinutes(1);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final LeaseApi api;
  private final Consumer<ElectionName> changed;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread;
  private boolean hasHeard;
  private boolean denied;

  private LeaseWatch(LeaseApi api, Consumer<ElectionName> changed) {
    this.api = api;
    this.changed = changed;
    this.thread = Daemon.thread("incumbent-kubernetes-watch", Daemon.lasting(this::run));
  }

  static LeaseWatch start(LeaseApi api, Consumer<ElectionName> changed) {
    LeaseWatch watch = new LeaseWatch(api, changed);
    watch.thread.start();
    return watch;
  }

  void close() {
    closed.countDown();
    thread.interrupt();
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
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs one watch, and returns the delay that the server requested before the next. */
  private Duration watch() throws InterruptedException {
    try {
      HttpResponse<InputStream> response = api.watch(LONGEST);
      try (BufferedReader events =
          new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
        reportDenial(response.code());
        if (!response.isSuccessful()) {
          return api.retryAfter(response.code()).orElse(Duration.ZERO);
        }
        String line = events.readLine();
        while (line != null && deliver(JSON.readTree(line))) {
          line = events.readLine();
        }
      }
    } catch (IOException | ExecutionException e) {
      // The store's other calls report an unreachable server.
      LOG.log(Level.DEBUG, "the watch failed; polling until it is restarted", e);
    }
    return Duration.ZERO;
  }

  /** Logs a denied watch once. */
  private void reportDenial(int status) {
    if (api.isForbidden(status) && !denied) {
      LOG.log(
          Level.WARNING,
          "the Role does not allow watch on all Leases (403), so changes are detected by polling");
    }
    denied = api.isForbidden(status);
  }

  /** Returns false if the event is an error, after which the watch cannot continue. */
  private boolean deliver(JsonNode event) {
    if (event.path("type").asText().equals("ERROR")) {
      return false;
    }
    hasHeard = true;
    JsonNode name = event.at("/object/metadata/annotations").path(LeaseFormat.ELECTION);
    try {
      changed.accept(new ElectionName(name.asText()));
    } catch (IllegalArgumentException e) {
      LOG.log(Level.DEBUG, "ignoring a Lease without a valid election name", e);
    }
    return true;
  }
}
