package dev.incumbent.coordinators.s3;

import dev.incumbent.election.BackendReport.Atomicity;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.StoreThrottledException;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Races conditional PUTs, of which at most one may win. Some servers check the condition and write
 * in separate steps, which requests in sequence never reveal.
 */
final class S3AtomicityProbe {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int WRITERS = 8;

  /** The number of keys tested in parallel, because a server may delay the losers for seconds. */
  private static final int KEYS = 5;

  /** The first race creates the object, and the others replace it. */
  private static final int RACES_PER_KEY = 4;

  private static final int ATTEMPTS = 3;
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  private final S3Bucket bucket;
  private final S3Conditions conditions;
  private final String prefix;
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  S3AtomicityProbe(S3Bucket bucket, String storePrefix) {
    this.bucket = bucket;
    this.conditions = new S3Conditions(bucket, storePrefix);
    this.prefix = storePrefix + "doctor/";
  }

  Atomicity run() {
    bucket.closeAfterEachPut();
    String ownPrefix = prefix + UUID.randomUUID() + "-";
    ExecutorService threads = Executors.newCachedThreadPool(S3AtomicityProbe::daemon);
    try {
      List<Callable<List<Integer>>> keys =
          IntStream.range(0, KEYS)
              .<Callable<List<Integer>>>mapToObj(key -> () -> raceOn(ownPrefix + key, threads))
              .toList();
      return judge(all(threads, keys).stream().flatMap(List::stream).toList());
    } catch (IncumbentException e) {
      return Atomicity.unknown(e.failure().message());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Atomicity.unknown("the check was interrupted");
    } finally {
      threads.shutdownNow();
      cleanUp(ownPrefix);
    }
  }

  private Atomicity judge(List<Integer> winners) {
    long broken = winners.stream().filter(it -> it > 1).count();
    String races = "%s races of %s conditional PUTs".formatted(winners.size(), WRITERS);
    if (broken > 0) {
      return Atomicity.violated("several writers won in " + broken + " of " + races);
    }
    if (failures.size() > winners.size()) {
      return Atomicity.unknown(failures.size() + " PUTs failed, such as: " + failures.element());
    }
    // AWS may reject all writers of a race.
    long won = winners.stream().filter(it -> it == 1).count();
    return won > winners.size() / 2
        ? Atomicity.held("at most one writer won each of " + races)
        : Atomicity.unknown("a writer won in only " + won + " of " + races);
  }

  /** Returns the number of winners of each race. */
  private List<Integer> raceOn(String key, ExecutorService threads) throws InterruptedException {
    List<Integer> winners = new ArrayList<>();
    for (int race = 0; race < RACES_PER_KEY; race++) {
      winners.add(race(key, threads));
    }
    return winners;
  }

  /** Runs one race, and retries it if throttling prevented every writer from winning. */
  private int race(String key, ExecutorService threads) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      Optional<String> etag = bucket.get(key, 1, () -> TIMEOUT).map(S3Bucket.Download::etag);
      CyclicBarrier start = new CyclicBarrier(WRITERS);
      Queue<StoreThrottledException> throttled = new ConcurrentLinkedQueue<>();
      Callable<Boolean> writer =
          () -> {
            S3Document document = S3Document.of("incumbent-doctor/1", Map.of(), new byte[0]);
            start.await();
            try {
              return conditions.put(key, etag, document, () -> TIMEOUT);
            } catch (StoreThrottledException e) {
              throttled.add(e);
            } catch (IncumbentException e) {
              // One failed request must not hide that several others won.
              failures.add(e.failure().message());
            }
            return false;
          };
      int won = Collections.frequency(all(threads, Collections.nCopies(WRITERS, writer)), true);
      if (won > 0 || throttled.isEmpty()) {
        return won;
      }
      if (attempt == ATTEMPTS) {
        throttled.forEach(it -> failures.add(it.failure().message()));
        return 0;
      }
      Thread.sleep(throttled.element().retryAfter().toMillis());
    }
  }

  private static <T> List<T> all(ExecutorService threads, List<Callable<T>> tasks)
      throws InterruptedException {
    List<T> results = new ArrayList<>();
    for (Future<T> task : threads.invokeAll(tasks)) {
      try {
        results.add(task.get());
      } catch (ExecutionException e) {
        if (e.getCause() instanceof IncumbentException known) {
          throw known;
        }
        throw new IllegalStateException("the race failed", e);
      }
    }
    return results;
  }

  /** Deletes this probe's objects, and those of probes that were killed. */
  private void cleanUp(String ownPrefix) {
    Instant abandoned = Instant.now().minus(ABANDONED_AFTER);
    try {
      for (S3Object object : bucket.list(prefix, () -> TIMEOUT)) {
        boolean ofAProbe = object.key().substring(prefix.length()).matches("[0-9a-f-]{36}-\\d");
        if (object.key().startsWith(ownPrefix)
            || (ofAProbe && object.lastModified().isBefore(abandoned))) {
          bucket.delete(object.key(), TIMEOUT);
        }
      }
    } catch (IncumbentException _) {
      // A later probe deletes them.
    }
  }

  private static Thread daemon(Runnable task) {
    return Daemon.thread("incumbent-s3-probe", task);
  }
}
