package dev.incumbent.kit.coordinator;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.kit.coordinator.ElectionState.Held;
import dev.incumbent.kit.coordinator.MemoryBackend.Synced;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;

/**
 * One candidate in one election.
 *
 * <p>Threads: {@link #step} and its callees run on the scheduler's thread, which runs no user code.
 * Any thread may call the public methods.
 */
final class MemoryCandidacy implements Candidacy {
  final CampaignConfig config;
  private final MemoryCoordinator client;
  private final LeaderTask task;
  private final List<MemoryCandidacy> predecessors;
  private final CompletableFuture<Optional<EndReason>> finished = new CompletableFuture<>();

  /** Completes on the scheduler's thread, before a successor can lead (S-5). */
  private final CompletableFuture<Optional<EndReason>> result = new CompletableFuture<>();

  private final CountDownLatch done = new CountDownLatch(1);
  private volatile Optional<MemoryLeadershipRunner> runner = Optional.empty();
  private final MemoryHandOver handOver;
  private final MemoryQueueing queueing;
  private volatile boolean closing;
  private volatile boolean abandoned;
  private Optional<EndReason> lastEnd = Optional.empty();
  private final Set<GrantId> grants = new HashSet<>();
  private boolean released;
  private final long startNanos;
  private volatile boolean answered;

  MemoryCandidacy(
      MemoryCoordinator client,
      CampaignConfig config,
      LeaderTask task,
      List<MemoryCandidacy> predecessors) {
    this.predecessors = predecessors;
    this.client = client;
    this.config = config;
    this.task = task;
    startNanos = client.backend().scheduler.nanos();
    handOver = new MemoryHandOver(client, config.election());
    queueing = new MemoryQueueing(client, config);
  }

  /** Polls the local state: health and jeopardy. */
  void poll() {
    queueing.poll();
    runner.ifPresent(MemoryLeadershipRunner::poll);
  }

  boolean isBeingChecked() {
    return queueing.isBeingChecked();
  }

  boolean isOverdue() {
    return !answered && client.backend().scheduler.nanos() - startNanos > client.ttlNanos();
  }

  boolean isClosing() {
    return closing;
  }

  boolean isFinished() {
    return done.getCount() == 0;
  }

  /** Advances the candidacy with the state that the backend returned. */
  void step(Synced synced) {
    answered = true;
    if (!predecessors.stream().allMatch(MemoryCandidacy::isFinished)) {
      return;
    }
    String candidacyKey = MemoryBackend.candidacyKey(config.election(), config.candidate());
    Optional<Held> held = Optional.ofNullable(synced.held().get(candidacyKey));
    boolean queued = synced.queued().contains(candidacyKey);
    if (runner.isPresent()) {
      stepLeadership(runner.get(), held, synced);
    } else if (held.filter(h -> closing || !grants.add(h.grant())).isPresent()) {
      release(held.get().token(), EndReason.LOST);
    } else if (closing) {
      leave(queued);
    } else if (!queueing.mayCampaign()) {
      withdraw(held, queued);
    } else if (held.isPresent()) {
      startLeadership(held.get());
    } else if (!queued) {
      join();
    } else {
      queueing.requestLeadershipIfPreferred();
    }
  }

  private void withdraw(Optional<Held> held, boolean queued) {
    held.ifPresent(h -> release(h.token(), EndReason.RESIGNED));
    if (queued) {
      queueing.leave();
    }
  }

  /** Advances the candidacy while the backend is unreachable. */
  void stepDisconnected() {
    runner.ifPresent(active -> {
      if (active.leadership.remainingNanos() == 0) {
        active.leadership.stop(Cause.LOST);
        if (active.state() == MemoryLeadershipRunner.State.RETURNED) {
          endLeadership(active, EndReason.LOST);
        }
      }
    });
  }

  private void startLeadership(Held held) {
    MemoryLeadership leadership =
        new MemoryLeadership(client, config.election(), held, client.lease());
    MemoryLeadershipRunner started =
        new MemoryLeadershipRunner(client, config, task, held, leadership);
    runner = Optional.of(started);
    client.run(started);
  }

  private void join() {
    if (!queueing.enter()) {
      finish();
    }
  }

  private void leave(boolean queued) {
    if (queued) {
      queueing.leave();
    }
    finish();
  }

  private void stepLeadership(MemoryLeadershipRunner active, Optional<Held> known, Synced synced) {
    Optional<Held> held = known.filter(h -> h.grant().equals(active.held.grant()));
    boolean lost = (held.isEmpty() && !released) || active.leadership.remainingNanos() == 0;
    if (lost) {
      active.leadership.stop(Cause.LOST);
    }
    held.ifPresent(h -> applyStopConditions(active, h));
    if (active.state() == MemoryLeadershipRunner.State.FAILED) {
      failPromotion(active);
    } else if (active.state() == MemoryLeadershipRunner.State.RETURNED) {
      returned(active, held, synced);
    } else if (client.defect().releasesEarly(closing, abandoned)) {
      release(active.held.token(), EndReason.RESIGNED);
      released = true;
    } else if (lost && client.defect() == CoordinatorDefect.CAMPAIGNS_BEFORE_THE_WORK_RETURNS) {
      endLeadership(active, EndReason.LOST);
    }
    if (abandoned && held.isPresent()) {
      active.leadership.freeze();
      client.backend().abandon(config.election(), active.held.token());
    }
  }

  private void failPromotion(MemoryLeadershipRunner active) {
    FencingToken token = active.held.token();
    if (active.refused().isPresent()) {
      client.backend().raiseFloor(config.election(), token, active.refused().getAsLong());
    } else {
      release(token, EndReason.PROMOTION_FAILED);
    }
    endLeadership(active, EndReason.PROMOTION_FAILED);
  }

  private void release(FencingToken token, EndReason reason) {
    client.backend().release(config.election(), token, reason, Optional.empty());
  }

  private void applyStopConditions(MemoryLeadershipRunner active, Held held) {
    if (held.withdrawn().isPresent()) {
      active.leadership.freeze();
      active.leadership.stop(Cause.WITHDRAWN);
    }
    boolean leads = active.state() == MemoryLeadershipRunner.State.LEADING;
    if (!queueing.isHealthy() && client.defect() != CoordinatorDefect.KEEPS_AN_UNHEALTHY_LEADER) {
      active.leadership.stop(Cause.UNHEALTHY);
    }
    if (leads
        && config.maxTenure().filter(active::hasLedFor).isPresent()
        && client.defect() != CoordinatorDefect.IGNORES_TENURES) {
      active.leadership.stop(Cause.HANDOVER);
    }
    if (leads && handOver.isDue(held)) {
      active.leadership.stop(Cause.HANDOVER);
    }
  }

  private void returned(MemoryLeadershipRunner active, Optional<Held> held, Synced synced) {
    if (handOver.waitsForATimer()) {
      return;
    }
    EndReason reason = reason(active, held, synced);
    client.backend().release(config.election(), active.held.token(), reason, handOver.successor());
    endLeadership(active, reason);
  }

  private EndReason reason(MemoryLeadershipRunner active, Optional<Held> held, Synced synced) {
    if (held.isEmpty()) {
      return synced.ends().getOrDefault(active.held.token(), EndReason.LOST);
    }
    if (held.get().withdrawn().isPresent()) {
      return held.get().withdrawn().get();
    }
    if (active.leadership.remainingNanos() == 0) {
      return EndReason.LOST;
    }
    if (active.leadership.wasStoppedFor(Cause.UNHEALTHY)) {
      return EndReason.UNHEALTHY;
    }
    return handOver.successor().isPresent() ? EndReason.HANDED_OVER : EndReason.RESIGNED;
  }

  private void endLeadership(MemoryLeadershipRunner active, EndReason reason) {
    boolean byItself = !active.leadership.wasStopped() && reason != EndReason.PROMOTION_FAILED;
    boolean lost = !reason.clean() && reason != EndReason.PROMOTION_FAILED;
    lastEnd = Optional.of(reason);
    active.end(reason, closing);
    runner = Optional.empty();
    released = false;
    handOver.end(reason.clean());
    if (active.thrown().isPresent()) {
      result.completeExceptionally(active.thrown().orElseThrow());
      done.countDown();
      client
          .callbacks()
          .execute(() -> finished.completeExceptionally(active.thrown().orElseThrow()));
    } else if (byItself || closing || (lost && !config.campaignAgainAfterLoss())) {
      finish();
    }
  }

  private void finish() {
    Optional<EndReason> last = lastEnd;
    result.complete(last);
    done.countDown();
    client.callbacks().execute(() -> finished.complete(last));
  }

  @Override
  public Optional<Leadership> findLeadership() {
    return client.locked(() ->
        runner
            .filter(active -> active.state() == MemoryLeadershipRunner.State.LEADING)
            .map(active -> active.leadership));
  }

  @Override
  public CompletionStage<Void> handOver(CandidateName to) {
    return handOverAfter(Duration.ZERO, to);
  }

  @Override
  public CompletionStage<Void> handOverAfter(Duration delay, CandidateName to) {
    boolean leads = runner.isPresent();
    if (leads) {
      return handOver.schedule(to, delay);
    }
    return client.defect() == CoordinatorDefect.ACCEPTS_A_HAND_OVER_FROM_A_STANDBY
        ? CompletableFuture.runAsync(() -> {}, client.callbacks())
        : CompletableFuture.failedFuture(
            Failure.of(FailureCode.LEADERSHIP_LOST, "it does not lead").toException());
  }

  @Override
  public CompletionStage<Void> updateMetadata(Bytes other) {
    return queueing.update(other);
  }

  @Override
  public CompletionStage<Optional<EndReason>> finished() {
    return (result.isDone() ? result : finished).minimalCompletionStage();
  }

  @Override
  public CompletionStage<Void> stepDown() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void deferPreference(Duration delay) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void close() {
    closing = true;
    Optional<MemoryLeadershipRunner> current = runner;
    current.ifPresent(active -> active.leadership.stop(Cause.CLOSING));
    if (current.filter(MemoryLeadershipRunner::isOwnThread).isPresent()
        && client.defect() != CoordinatorDefect.WAITS_FOR_ITSELF) {
      return;
    }
    long bound =
        config
            .drainBound()
            .map(d -> d.toNanos())
            .orElseGet(() ->
                current
                    .map(active -> active.leadership.remainingNanos())
                    .orElse(client.ttlNanos()));
    if (!client.backend().scheduler.becomesTrue(bound, this::isFinished)) {
      abandoned = true;
      if (client.defect() == CoordinatorDefect.INTERRUPTS) {
        current.ifPresent(MemoryLeadershipRunner::interrupt);
      }
    }
  }
}
