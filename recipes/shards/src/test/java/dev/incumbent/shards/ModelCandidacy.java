package dev.incumbent.shards;

import static dev.incumbent.shards.VirtualTime.SECOND;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The client's side of one candidacy, as {@code Incumbent} runs it with {@code finishAfterLoss}.
 */
final class ModelCandidacy implements Candidacy {
  final ModelProcess process;
  final ShardHost.Role role;
  final CandidateName name;
  final ModelElections.Election election;
  final long sinceNanos;
  private final AsyncLeaderTask task;
  private final CompletableFuture<Optional<EndReason>> finished = new CompletableFuture<>();
  Bytes storedMetadata;
  boolean wasElected;
  private Lease lease;
  private boolean closing;

  ModelCandidacy(
      ModelProcess process,
      ShardHost.Role role,
      ModelElections.Election election,
      Bytes metadata,
      AsyncLeaderTask task) {
    this.process = process;
    this.role = role;
    this.election = election;
    this.task = task;
    boolean works = role == ShardHost.Role.SLOT || role == ShardHost.Role.SHARD;
    name = new CandidateName(works ? process.config.member() : process.config.cleanupName());
    storedMetadata = metadata;
    sinceNanos = process.nanos();
    campaign();
  }

  private void campaign() {
    if (!closing) {
      process.send(() -> election.campaign(this));
    }
  }

  void rejected() {
    finish();
  }

  private void finish() {
    closing = true;
    finished.complete(Optional.empty());
  }

  void granted(long token) {
    if (closing || !process.hasLease()) {
      process.send(() -> election.release(token, EndReason.PROMOTION_FAILED, ""));
      process.inProcess(SECOND, this::campaign);
      return;
    }
    Lease granted = new Lease(token);
    lease = granted;
    process.inProcess(process.latency(), () -> begin(granted));
  }

  private void begin(Lease granted) {
    if (granted.cause().isPresent()) {
      returned(granted, false);
      return;
    }
    wasElected = true;
    try {
      var _ = task.begin(granted).whenComplete((_, e) -> drain(granted, e != null));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private void drain(Lease granted, boolean failed) {
    ModelElections elections = process.elections();
    CompletableFuture<Void> none = CompletableFuture.completedFuture(null);
    boolean retries = failed && granted.cause().isEmpty();
    if (process.hooks.isPresent() && role == ShardHost.Role.SHARD) {
      granted.stop(StopSignal.Cause.CLOSING);
    }
    var _ =
        (elections.ignoresCalls ? none : granted.calls)
            .thenCompose(_ -> {
              CompletionStage<Void> last = granted.lastAction.get().thenRun(() -> {});
              return elections.ignoresLastAction ? none : last;
            })
            .whenComplete((_, _) -> returned(granted, retries));
  }

  private void returned(Lease granted, boolean failed) {
    StopSignal.Cause cause = granted.cause().orElse(null);
    process.checkReturned(granted);
    granted.isOver = true;
    granted.stop(StopSignal.Cause.CLOSING);
    lease = null;
    boolean handsOver = cause == StopSignal.Cause.HANDOVER;
    EndReason reason =
        cause == StopSignal.Cause.LOST
            ? EndReason.LOST
            : handsOver ? EndReason.HANDED_OVER : EndReason.RESIGNED;
    process.send(() -> election.release(granted.token, reason, granted.successor));
    granted.released.complete(null);
    if (!closing && (handsOver || failed)) {
      process.inProcess(handsOver ? 0 : SECOND, this::campaign);
    } else {
      finish();
    }
  }

  void ended(long token) {
    if (lease != null && lease.token == token) {
      lease.lose();
    }
  }

  void checkDeadline() {
    if (lease != null && !process.hasLease()) {
      lease.lose();
    }
  }

  /** An operator's request, or a maximum tenure: the candidate rejoins with its metadata. */
  void stopWork() {
    if (lease != null) {
      lease.stop(StopSignal.Cause.HANDOVER);
    }
  }

  boolean isFinished() {
    return finished.isDone();
  }

  @Override
  public CompletionStage<Void> handOver(CandidateName successor) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Lease asked = lease;
    process.call(
        () -> election.canHandOver(successor.value()),
        isWaiting -> {
          if (isWaiting && asked != null && asked.cause().isEmpty()) {
            asked.successor = successor.value();
            var _ = asked.released.thenRun(() -> done.complete(null));
            asked.stop(StopSignal.Cause.HANDOVER);
          } else {
            done.completeExceptionally(new IllegalStateException("no such candidate"));
          }
        });
    return done;
  }

  @Override
  public CompletionStage<Void> updateMetadata(Bytes metadata) {
    process.hooks.ifPresent(it -> it.checkPublished(metadata));
    CompletableFuture<Void> done = new CompletableFuture<>();
    process.call(
        () -> {
          storedMetadata = metadata;
          election.changed();
          return true;
        },
        _ -> done.complete(null));
    return done;
  }

  @Override
  public CompletionStage<Optional<EndReason>> finished() {
    return finished;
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
    process.send(() -> election.leave(this));
    if (lease == null) {
      finish();
    } else {
      lease.stop(StopSignal.Cause.CLOSING);
    }
  }

  @Override
  public Optional<Leadership> findLeadership() {
    return Optional.ofNullable(lease);
  }

  @Override
  public CompletionStage<Void> handOverAfter(Duration delay, CandidateName successor) {
    throw new UnsupportedOperationException();
  }

  /** Valid until its process learns of the end, or passes its deadline (S-7). */
  final class Lease implements Leadership, StopSignal {
    private final long token;
    private final CompletableFuture<Cause> stopped = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private String successor = "";
    private boolean isOver;
    private CompletableFuture<Void> calls = CompletableFuture.completedFuture(null);
    Supplier<CompletionStage<?>> lastAction = () -> CompletableFuture.completedStage(null);

    Lease(long token) {
      this.token = token;
    }

    boolean isValid() {
      return !isOver && process.hasLease();
    }

    /** Begins a call, which lasts until the result is completed. */
    CompletableFuture<Void> enter() {
      CompletableFuture<Void> call = new CompletableFuture<>();
      calls = CompletableFuture.allOf(calls, call);
      return call;
    }

    private void lose() {
      isOver = true;
      stop(Cause.LOST);
    }

    private void stop(Cause cause) {
      stopped.complete(cause);
    }

    @Override
    public Optional<Cause> cause() {
      return Optional.ofNullable(stopped.getNow(isValid() ? null : Cause.LOST));
    }

    @Override
    public CompletionStage<Cause> asStage() {
      return stopped;
    }

    @Override
    public boolean inJeopardy() {
      return isValid() && process.inJeopardy();
    }

    @Override
    public StopSignal stopSignal() {
      return this;
    }

    @Override
    public ElectionName election() {
      return new ElectionName(election.name);
    }

    @Override
    public CandidateName candidate() {
      return name;
    }

    @Override
    public FencingToken token() {
      return new FencingToken(token);
    }

    @Override
    public GrantId grant() {
      return new GrantId(election.name.hashCode(), token);
    }

    @Override
    public TokenSpace space() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Duration remaining() {
      return Duration.ofSeconds(isValid() ? 1 : 0);
    }

    @Override
    public void requireValid() {
      throw new UnsupportedOperationException();
    }

    @Override
    public <T> T call(Callable<T> work) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void await() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean await(Duration atMost) {
      throw new UnsupportedOperationException();
    }
  }
}
