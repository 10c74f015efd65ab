package dev.incumbent.testing;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Candidates in the election {@link #ORDERS}, each of which leads until its stop signal is set. */
public final class Leading {
  public static final ElectionName ORDERS = new ElectionName("orders");

  /** The default TTL of {@link #connect}. */
  public static final int TTL_SECONDS = 6;

  private static final long TIMEOUT_SECONDS = 120;

  private Leading() {}

  public static Coordinator connect(String uri) {
    return connect(uri, Duration.ofSeconds(TTL_SECONDS), Duration.ofSeconds(60));
  }

  public static Coordinator connect(String uri, Duration ttl) {
    return connect(uri, ttl, Duration.ofSeconds(20));
  }

  private static Coordinator connect(String uri, Duration ttl, Duration timeout) {
    return Coordinators.connect(
        uri, new ClientConfig(LeaseTimings.ofTtl(ttl), "test", Optional.of(timeout)));
  }

  /** Campaigns, and returns the first leadership. */
  public static CompletableFuture<Leadership> lead(Coordinator coordinator, String candidate) {
    return lead(coordinator, candidate, _ -> {});
  }

  /** Also calls {@code started} at the start of each leadership. */
  public static CompletableFuture<Leadership> lead(
      Coordinator coordinator, String candidate, Consumer<Leadership> started) {
    CompletableFuture<Leadership> first = new CompletableFuture<>();
    Candidacy _ =
        coordinator.campaign(
            CampaignConfig.of(ORDERS, new CandidateName(candidate)).build(),
            leadership -> {
              started.accept(leadership);
              first.complete(leadership);
              leadership.stopSignal().await();
            });
    return first;
  }

  /** Campaigns, and returns a queue that receives every leadership. */
  public static BlockingQueue<Leadership> leaderships(Coordinator coordinator, String candidate) {
    BlockingQueue<Leadership> all = new LinkedBlockingQueue<>();
    var _ = lead(coordinator, candidate, all::add);
    return all;
  }

  public static Leadership within(CompletableFuture<Leadership> first) throws Exception {
    return first.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  public static Leadership next(BlockingQueue<Leadership> all) throws InterruptedException {
    Leadership next = all.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("no leadership within " + TIMEOUT_SECONDS + " s");
    }
    return next;
  }

  /** Waits until the election has a standby. */
  public static void awaitQueue(Coordinator coordinator) throws Exception {
    awaitThat(
        "the election has a standby",
        () ->
            coordinator
                .elections()
                .find(ORDERS, Freshness.LINEARIZABLE)
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .value()
                .filter(it -> !it.view().queue().isEmpty())
                .isPresent());
  }

  /** Waits for a condition, and retries while the coordinator is unavailable. */
  public static void awaitThat(String what, Callable<Boolean> holds) throws Exception {
    long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (System.nanoTime() - untilNanos < 0) {
      try {
        if (holds.call()) {
          return;
        }
      } catch (UnavailableException _) {
        // Retried.
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof UnavailableException)) {
          throw e;
        }
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
    throw new AssertionError("not within " + TIMEOUT_SECONDS + " s: " + what);
  }

  /** Waits until the deadline moves, and fails if the leadership ends first. */
  public static void awaitRenewal(Leadership leadership) {
    AtomicReference<Duration> least = new AtomicReference<>(leadership.remaining());
    Await.until(
        "the leadership is renewed",
        () -> {
          Duration remaining = leadership.remaining();
          if (remaining.isZero()) {
            throw new AssertionError("the leadership ended before it was renewed");
          }
          return remaining.compareTo(least.getAndSet(remaining)) > 0;
        });
  }
}
