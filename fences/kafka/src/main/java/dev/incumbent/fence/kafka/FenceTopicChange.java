package dev.incumbent.fence.kafka;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.kafka.FenceEntry.Kind;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.fencing.internal.RejectedWrites;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.WriteDeadline;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;

/**
 * One creation, claim, resumption or move. Its steps run on a thread of their own, because Kafka's
 * clients cannot wait for a deadline that each renewal extends. Each object is used once.
 *
 * <p>With one transactional id for all leaders, the last caller of {@code initTransactions} would
 * win, whatever its token. Each leadership therefore has its own id, {@code TOPIC.TOKEN-GRANT}.
 *
 * <p>A claim initializes its producer, appends its token to the fence topic, and checks that no
 * larger token is there. It then fences the earlier leaders' ids, and appends a checkpoint. The
 * next claim reads only from that checkpoint, so its cost does not grow with the history. The topic
 * grows by two small records per leadership and one per replaced producer.
 */
final class FenceTopicChange {
  private static final long CHECK_EVERY_MILLIS = 50;

  private interface Steps<T> {
    T run(FenceTopic topic) throws ExecutionException, InterruptedException;
  }

  /** Opens the producer of a claim or a resumption, which the caller then owns. */
  interface Opener {
    Producer<?, ?> open(FenceTopic topic) throws ExecutionException, InterruptedException;
  }

  private final KafkaClients clients;
  private final String scope;
  private final Supplier<Duration> remaining;
  private final WriteDeadline deadline;
  private final FailureCode outOfTime;

  // Guarded by this, so that nothing is appended after "not changed" has been reported.
  private boolean mayHaveAppended;
  private boolean abandoned;

  FenceTopicChange(
      KafkaClients clients, String scope, Supplier<Duration> remaining, FailureCode outOfTime) {
    this.clients = clients;
    this.scope = scope;
    this.remaining = remaining;
    this.deadline = WriteDeadline.ofLease(remaining);
    this.outOfTime = outOfTime;
  }

  static FenceState require(String scope, FenceTopicView view) {
    String remedy = "create it with 'incumbent fence create' or KafkaFence.create";
    return view.state()
        .orElseThrow(() ->
            RejectedWrites.note(FenceState.missing(scope, "fence topic", remedy).toException()));
  }

  /**
   * Claims the fence for a new producer.
   *
   * <p>The producer is initialized before its claim is appended, and is used only if that claim
   * stands. A successor's entry therefore follows the initialization, and so does its fencing. With
   * one transactional id for all leaders, a late claim would fence the true leader instead.
   *
   * @return false if the grant had already claimed the fence, and no producer was opened
   */
  boolean claim(Claim claim, Opener producer, FenceState claimed) throws InterruptedException {
    return run(topic -> {
      FenceTopicView view = read(topic);
      boolean raises = require(scope, view).mustRaise(claim);
      if (raises) {
        view = initialize(topic, producer, claimed);
        if (require(scope, view).mustRaise(claim)) {
          throw new IllegalStateException("the topic was replaced during the claim");
        }
      }
      fencePredecessors(topic, view);
      return raises;
    });
  }

  /**
   * Prepares a replacement for the holder's failed producer, in the steps of a claim.
   *
   * <p>The initialization undoes any fencing of the holder's id, so the topic is read afterwards.
   * The repeated entry changes nothing, but a read that includes it cannot be out of date.
   */
  void resume(WriterIdentity holder, Opener producer) throws InterruptedException {
    var _ =
        run(topic -> {
          FenceTopicView view = initialize(topic, producer, requireHeld(holder, read(topic)));
          FenceState held = requireHeld(holder, view);
          fencePredecessors(topic, view);
          return held;
        });
  }

  private FenceState requireHeld(WriterIdentity holder, FenceTopicView view) {
    FenceState state = require(scope, view);
    Optional<Failure> rejection = state.findRejection(holder);
    if (rejection.isPresent()) {
      throw holder.rejected(rejection.get());
    }
    return state;
  }

  private FenceTopicView initialize(FenceTopic topic, Opener producer, FenceState claimed)
      throws ExecutionException, InterruptedException {
    requireTime();
    producer.open(topic).initTransactions();
    append(topic, new FenceEntry(Kind.CLAIM, claimed));
    return read(topic);
  }

  long move(TokenSpace to, OptionalLong wanted) throws InterruptedException {
    return run(topic -> {
      FenceTopicView view = read(topic);
      long floor = wanted.orElse(0);
      boolean moved = wanted.isPresent() && require(scope, view).isMovedTo(to, floor);
      while (!moved) {
        floor = require(scope, view).floorForMove(wanted);
        append(topic, new FenceEntry(Kind.MOVE, unclaimed(to, floor)));
        view = read(topic);
        FenceState state = require(scope, view);
        // The new leader may have claimed it already.
        moved = state.isMovedTo(to, floor) || (state.space().equals(to) && state.token() > floor);
      }
      fencePredecessors(topic, view);
      return floor;
    });
  }

  boolean create(TokenSpace space) throws InterruptedException {
    return run(topic -> {
      FenceTopicView view = read(topic);
      boolean isNew = view.state().isEmpty();
      if (isNew) {
        topic.createTopic();
        append(topic, new FenceEntry(Kind.CREATE, unclaimed(space, 0)));
        view = read(topic);
      }
      require(scope, view).requireSpace(space);
      return isNew;
    });
  }

  private FenceState unclaimed(TokenSpace space, long token) {
    return new FenceState(scope, space, token, "", Optional.empty());
  }

  private void fencePredecessors(FenceTopic topic, FenceTopicView view)
      throws ExecutionException, InterruptedException {
    if (!view.unfenced().isEmpty()) {
      requireTime();
      topic.fence(view.unfenced());
      append(topic, new FenceEntry(Kind.CHECKPOINT, require(scope, view), view.end()));
    }
  }

  private FenceTopicView read(FenceTopic topic) {
    requireTime();
    return topic.read();
  }

  private void append(FenceTopic topic, FenceEntry entry)
      throws ExecutionException, InterruptedException {
    requireTime();
    boolean isFirst = startAppend();
    try {
      topic.append(entry);
    } catch (ExecutionException e) {
      if (isFirst && KafkaErrors.isDenied(e)) {
        throw KafkaErrors.notApplied(notChanged(), e);
      }
      throw e;
    }
  }

  private synchronized boolean startAppend() throws InterruptedException {
    if (abandoned) {
      throw new InterruptedException();
    }
    boolean isFirst = !mayHaveAppended;
    mayHaveAppended = true;
    return isFirst;
  }

  /** Forbids further entries, and returns whether one may have been appended. */
  private synchronized boolean abandon() {
    abandoned = true;
    return mayHaveAppended;
  }

  private void requireTime() {
    boolean isOver = remaining.get().toMillis() < 1;
    if (isOver || deadline.drainLeftNanos() <= 0) {
      FailureCode code = isOver ? outOfTime : FailureCode.UNAVAILABLE;
      String why = "the brokers did not complete the change in time";
      throw abandon()
          ? KafkaErrors.unknown(change(), new TimeoutException(why))
          : Failure.of(code, notChanged() + ": " + why).toException();
    }
  }

  private <T> T run(Steps<T> steps) throws InterruptedException {
    FutureTask<T> task =
        new FutureTask<>(() -> {
          try (FenceTopic topic = new FenceTopic(clients, scope)) {
            return steps.run(topic);
          }
        });
    Daemon.thread("incumbent-kafka-fence", task).start();
    try {
      while (true) {
        try {
          return task.get(CHECK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          requireTime();
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IncumbentException known) {
        throw known;
      }
      throw abandon() ? KafkaErrors.unknown(change(), e) : KafkaErrors.notApplied(notChanged(), e);
    } finally {
      task.cancel(true);
    }
  }

  private String change() {
    return "the change of fence topic '" + scope + "'";
  }

  private String notChanged() {
    return "fence topic '" + scope + "' was not changed";
  }
}
