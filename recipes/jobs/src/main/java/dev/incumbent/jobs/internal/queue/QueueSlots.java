package dev.incumbent.jobs.internal.queue;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.error.RejectedException;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.runner.JobReporter;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A replica's elections. It leads one slot, the lowest free {@code APPLICATION/queue/member/N}, and
 * claims rows under that slot's fence. Tools of 0.13.0 take such a name for a shard group's slot,
 * and so raise no alarm while it is vacant.
 *
 * <p>It also stands by in slots that may be dead, and in the two live ones that follow its own,
 * because fast failover needs a waiter that has seen the leader alive (L-1). A slot's winner has
 * claimed its fence, which ends the predecessor's transactions. A replica that has a slot already
 * frees the other's rows, and resigns.
 *
 * <p>Threads: the worker's, except for the leaders' own.
 */
final class QueueSlots {
  private static final int MAX_SLOTS = 1_000;
  private static final int WATCHED_NEIGHBOURS = 2;
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** One leadership of this replica's own slot, which lasts until {@code done} completes. */
  record Tenure(Leadership leadership, boolean isFast, CompletableFuture<Boolean> done) {}

  private final JobSettings settings;
  private final Consumer<Leadership> rescue;
  private final Runnable wake;
  private final String prefix;
  private final Map<String, Candidacy> candidacies = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable Tenure> tenure = new AtomicReference<>();
  private volatile List<String> live = List.of();
  private volatile boolean isWanted;

  /** The number that the search tries next, and from when on. Written by the campaign's end. */
  private volatile int next = 1;

  private volatile long nextNanos = System.nanoTime();
  private volatile String trying = "";
  private volatile Optional<String> problem = Optional.empty();

  /**
   * @param rescue frees the rows of a slot that this replica has won but does not need
   */
  QueueSlots(JobSettings settings, Consumer<Leadership> rescue, Runnable wake) {
    this.settings = settings;
    this.rescue = rescue;
    this.wake = wake;
    prefix = ElectionKind.queueSlotPrefix(settings.application());
  }

  @Nullable Tenure tenure() {
    return tenure.get();
  }

  /** Why the last campaign for a slot has failed. */
  Optional<String> findProblem() {
    return problem;
  }

  /** Continues the search for a slot, or leaves every election but the one that it leads. */
  void seek(boolean wanted, boolean isFast) {
    isWanted = wanted;
    if (!wanted) {
      standBy(Set.of(), false);
    } else if (tenure() == null && trying.isEmpty() && System.nanoTime() - nextNanos >= 0) {
      int number = next;
      while (candidacies.containsKey(prefix + number)) {
        number++;
      }
      next = number % MAX_SLOTS + 1;
      trying = prefix + number;
      campaign(trying, isFast, true);
    }
  }

  void release(Tenure ended) {
    tenure.set(null);
    next = 1;
    if (ended.leadership().remaining().isZero()) {
      // A fence that rejects the slot may do so again.
      nextNanos = System.nanoTime() + RETRY.toNanos();
    }
    ended.done().complete(true);
  }

  /** Stands by in these slots and the live neighbours, and in no others. */
  void standBy(Set<String> stalled, boolean isFast) {
    Tenure own = tenure();
    String name = own == null ? "" : own.leadership().election().value();
    Set<String> wanted = new HashSet<>(stalled);
    live.stream()
        .filter(it -> isFast && !it.equals(name))
        .sorted(Comparator.comparing((String it) -> it.compareTo(name) < 0).thenComparing(it -> it))
        .limit(WATCHED_NEIGHBOURS)
        .forEach(wanted::add);
    candidacies.forEach((slot, candidacy) -> {
      if (!wanted.contains(slot) && !slot.equals(name) && candidacy.findLeadership().isEmpty()) {
        // Closing waits for a claim that is under way.
        Daemon.start("incumbent-queue-withdraw", candidacy::close);
      }
    });
    wanted.stream()
        .filter(it -> !candidacies.containsKey(it))
        .forEach(it -> campaign(it, isFast, false));
  }

  /** Finds the live slots in the background. */
  void refresh() {
    var _ =
        settings
            .coordinator()
            .elections()
            .list(prefix, "", MAX_SLOTS, Freshness.STALE)
            .thenAccept(page ->
                live =
                    page.value().elections().stream()
                        .filter(it -> it.view().holder().isPresent())
                        .map(it -> it.view().election().value())
                        .toList());
  }

  private void campaign(String slot, boolean isFast, boolean isSearch) {
    CampaignConfig.Builder config =
        CampaignConfig.of(new ElectionName(slot), settings.candidate())
            .fencedBy(settings.database().fence())
            .finishAfterLoss();
    config = isFast ? config.fastFailover() : config;
    config = isSearch ? config.onlyIfVacant() : config;
    try {
      Candidacy candidacy =
          settings
              .coordinator()
              .campaign(config.build(), it -> lead(it, isFast), LockNames.JOB_LEASE);
      candidacies.put(slot, candidacy);
      var _ =
          candidacy
              .finished()
              .whenComplete(
                  (reason, error) -> finished(slot, error == null && reason.isEmpty(), error));
    } catch (RejectedException e) {
      // Another Jobs of this process has the slot.
      finished(slot, true, null);
    } catch (RuntimeException e) {
      finished(slot, false, e);
    }
  }

  private void finished(String slot, boolean wasOccupied, @Nullable Throwable error) {
    candidacies.remove(slot);
    if (error != null) {
      problem = Optional.of(JobReporter.describe(error));
    }
    if (slot.equals(trying)) {
      if (!wasOccupied || next == 1) {
        next = 1;
        nextNanos = System.nanoTime() + RETRY.toNanos();
      }
      trying = "";
    }
    wake.run();
  }

  private void lead(Leadership leadership, boolean isFast) {
    String slot = leadership.election().value();
    live = live.stream().filter(it -> !it.equals(slot)).toList();
    problem = Optional.empty();
    Tenure offered = new Tenure(leadership, isFast, new CompletableFuture<>());
    if (isWanted && slot.startsWith(prefix) && tenure.compareAndSet(null, offered)) {
      trying = "";
      wake.run();
      offered.done().join();
    } else {
      rescue.accept(leadership);
    }
  }

  /** Leaves every election. A slot that was won at the last moment has no attempts. */
  void close() {
    isWanted = false;
    for (Candidacy candidacy : candidacies.values()) {
      Thread closing = Daemon.thread("incumbent-queue-withdraw", candidacy::close);
      ThreadStarts.soon(closing::start);
    }
    long endNanos = System.nanoTime() + JobSettings.CANCEL_GRACE.toNanos();
    while (!candidacies.isEmpty() && endNanos - System.nanoTime() > 0) {
      Optional.ofNullable(tenure()).ifPresent(this::release);
      ThreadStarts.park(this, TimeUnit.MILLISECONDS.toNanos(10));
    }
  }
}
