package dev.incumbent.lab.bench.shards;

import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;

/** Sends 100 increments a second to random shards, through random replicas. It never retries. */
final class RoutedLoad implements AutoCloseable {
  private static final long PERIOD_MILLIS = 10;

  /** An increment that {@code owner} acknowledged, with the counter's new value. */
  record Increment(int shard, String owner, long value) {}

  final Queue<Increment> acknowledged = new ConcurrentLinkedQueue<>();
  final Queue<String> failures = new ConcurrentLinkedQueue<>();
  final AtomicLong slowestNanos = new AtomicLong();

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Queue<CompletableFuture<?>> sent = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  /**
   * @param ready the load balancer's addresses, which the caller changes
   */
  RoutedLoad(List<String> ready) {
    var _ =
        timer.scheduleAtFixedRate(
            () -> send(List.copyOf(ready)), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void send(List<String> ready) {
    int shard = ThreadLocalRandom.current().nextInt(RoutedBenchMember.SHARDS);
    String entry = ready.get(ThreadLocalRandom.current().nextInt(ready.size()));
    long startNanos = System.nanoTime();
    var request = RoutedBenchMember.post(entry + "/" + shard);
    sent.add(
        client
            .sendAsync(request, HttpResponse.BodyHandlers.ofString())
            .handle((response, failure) -> {
              slowestNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
              if (failure != null || response.statusCode() != 200) {
                return failures.add(failure == null ? response.body() : failure.toString());
              }
              String[] fields = response.body().split(" ", -1);
              return acknowledged.add(new Increment(shard, fields[0], Long.parseLong(fields[1])));
            }));
  }

  /** Stops sending, and waits for the answers. */
  void finish() throws InterruptedException {
    timer.shutdown();
    var _ = timer.awaitTermination(1, TimeUnit.MINUTES);
    sent.forEach(CompletableFuture::join);
  }

  /** An increment is lost if its value was handed out again, or the stored value is below it. */
  static long countLost(List<Increment> increments, IntToLongFunction stored) {
    return increments.size()
        - increments.stream()
            .filter(it -> it.value() <= stored.applyAsLong(it.shard()))
            .map(it -> new Increment(it.shard(), "", it.value()))
            .distinct()
            .count();
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
