package dev.incumbent.client;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.AsyncCloseable;
import dev.incumbent.election.internal.InlineTask;
import dev.incumbent.election.internal.MetadataLimit;
import dev.incumbent.election.internal.Successors;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.threads.internal.Interrupts;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;

/**
 * The candidacy object that the user holds.
 *
 * <p>Guarantees: C-1, C-2, C-4. Its leaderships run one after another, each on a single thread that
 * is temporarily named {@code incumbent-ELECTION-CANDIDATE}.
 *
 * <p>Threading: any thread may call the user-facing methods. Only the protocol thread calls the
 * others.
 */
final class ClientCandidacy implements Candidacy, AsyncCloseable, InlineTask.InlineCandidacy {
  private static final Duration MAX_DELAY = Duration.ofDays(365);
  private static final Failure NOT_LEADING =
      Failure.of(FailureCode.LEADERSHIP_LOST, "this candidate is not the leader, or is stopping");

  private final String place;
  private final LeadershipRun.CandidacyResources resources;
  private final Optional<HealthChecks> checks;
  private final PendingCalls calls;

  /** Completes on the protocol thread, so no user's callback may wait on it. */
  private final CompletableFuture<Optional<EndReason>> result = new CompletableFuture<>();

  /** Follows {@link #result} on a callback thread. */
  private final CompletableFuture<Optional<EndReason>> finished = new CompletableFuture<>();

  private final CountDownLatch left = new CountDownLatch(1);
  private volatile Optional<LeadershipRun> newestRun = Optional.empty();
  private volatile boolean closed;

  /** Whether {@link #finished} may have been handed out, and so needs a thread to complete it. */
  private volatile boolean isFinishedAwaited;

  /**
   * @param place a key that is unique among the client's candidacies
   */
  ClientCandidacy(
      String place,
      LeadershipRun.CandidacyResources resources,
      Optional<HealthChecks> checks,
      PendingCalls calls) {
    this.place = place;
    this.resources = resources;
    this.checks = checks;
    this.calls = calls;
  }

  String place() {
    return place;
  }

  /** The resources that its leaderships share. */
  LeadershipRun.CandidacyResources resources() {
    return resources;
  }

  /** Its health checks, if it has any. */
  Optional<HealthChecks> checks() {
    return checks;
  }

  /** Starts a leadership. */
  void promote(LeadershipRun begun) {
    newestRun = Optional.of(begun);
    begun.begin();
  }

  /** The current leadership, or else the last one. */
  Optional<LeadershipRun> newestRun() {
    return newestRun;
  }

  /** Lets the callers of {@link #close} return. */
  void leaveReturns() {
    left.countDown();
  }

  /** Completes {@link #finished} with the candidacy's result. It can be repeated (L-10). */
  void finish(ClientAction.Finished end) {
    left.countDown();
    Optional<Throwable> thrown = newestRun.flatMap(LeadershipRun::thrown);
    if (thrown.isPresent()) {
      result.completeExceptionally(thrown.get());
    } else if (end.failure().isPresent()) {
      result.completeExceptionally(end.failure().get().toException());
    } else {
      result.complete(end.last());
    }
    // whenCompleteAsync would swallow an OutOfMemoryError, or run users' callbacks on this thread.
    if (isFinishedAwaited) {
      calls.callbacks().execute(this::publish);
    }
  }

  private void publish() {
    var _ =
        result.handle((last, failure) ->
            failure == null ? finished.complete(last) : finished.completeExceptionally(failure));
  }

  /** Whether it is campaigning and has never been granted the election. */
  boolean hasOnlyWaited() {
    return left.getCount() > 0 && newestRun.isEmpty();
  }

  /** Whether it is campaigning, and its work is not running. */
  boolean isWaiting() {
    return left.getCount() > 0 && findLeadership().isEmpty();
  }

  /** Whether {@link #close} was called, after which its candidate may campaign again. */
  boolean isClosed() {
    return closed;
  }

  /** Whether the calling thread is the one that runs its work. */
  boolean isOwnThread() {
    return resources.turns().isOwnThread();
  }

  @Override
  public Optional<Leadership> findLeadership() {
    return newestRun.filter(LeadershipRun::leads).map(LeadershipRun::leadership);
  }

  @Override
  public CompletionStage<Void> handOver(CandidateName successor) {
    return handOverAfter(Duration.ZERO, successor);
  }

  @Override
  public CompletionStage<Void> handOverAfter(Duration delay, CandidateName successor) {
    requireInRange(delay);
    Objects.requireNonNull(successor, "successor");
    return calls
        .change(call -> new ClientEvent.HandOver(call, resources.id(), successor, delay.toNanos()))
        .thenAccept(_ -> {});
  }

  @Override
  public CompletionStage<Void> stepDown() {
    Optional<Leadership> held = findLeadership();
    if (held.isEmpty()) {
      return CompletableFuture.failedStage(NOT_LEADING.toException());
    }
    Query query = new Query.Election(held.get().election());
    return calls
        .read(call -> new ClientEvent.Ask(call, query, false, Optional.empty()))
        .thenApply(answer -> ReplyMapping.page(answer).elections().stream().findFirst())
        // After the stop signal, a hand-over could end the next leadership instead.
        .thenApply(read -> read.filter(_ -> held.get().stopSignal().cause().isEmpty()))
        .thenApply(read -> Successors.require(read.orElseThrow(NOT_LEADING::toException).view()))
        .thenCompose(this::handOver);
  }

  @Override
  public void deferPreference(Duration delay) {
    requireInRange(delay);
    resources.tell().accept(new ClientEvent.DeferPreference(resources.id(), delay.toNanos()));
  }

  private static void requireInRange(Duration delay) {
    Objects.requireNonNull(delay, "delay");
    if (delay.isNegative() || delay.compareTo(MAX_DELAY) > 0) {
      throw new IllegalArgumentException(
          "delay "
              + delay.toMillis()
              + " ms is out of range: expected 0 to "
              + MAX_DELAY.toMillis()
              + " ms");
    }
  }

  @Override
  public CompletionStage<Void> updateMetadata(Bytes metadata) {
    Objects.requireNonNull(metadata, "metadata");
    return MetadataLimit.guard(metadata, () -> update(metadata));
  }

  private CompletionStage<Void> update(Bytes metadata) {
    return calls
        .change(call -> new ClientEvent.UpdateMetadata(call, resources.id(), metadata))
        .thenAccept(_ -> {});
  }

  @Override
  public CompletionStage<Optional<EndReason>> finished() {
    isFinishedAwaited = true; // First, so that either finish sees this, or this sees the result.
    // A successor can lead before the callback thread has run (S-5).
    return (result.isDone() ? result : finished).minimalCompletionStage();
  }

  @Override
  public CompletionStage<?> finishedInline() {
    return resources.mayRunInline() ? result.minimalCompletionStage() : finished();
  }

  /** Does not wait if the work itself calls it, because that would deadlock. */
  @Override
  public void close() {
    closeAsync();
    if (!isOwnThread()) {
      Interrupts.deferDuring(() -> Uninterruptibles.quietly(left));
    }
  }

  @Override
  public void closeAsync() {
    resources.tell().accept(new ClientEvent.Leave(resources.id()));
    closed = true;
  }
}
