package dev.incumbent.kit.coordinator;

import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingStep;
import dev.incumbent.fencing.FencingTarget;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.Predecessor;
import dev.incumbent.kit.coordinator.ElectionState.Held;
import dev.incumbent.kit.coordinator.ElectionState.Inherited;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Runs one leadership on its own thread: claims the fences, runs the work, and reports the end. */
final class MemoryLeadershipRunner implements Runnable {
  /** The progress of the leadership. */
  enum State {
    CLAIMING,
    LEADING,
    RETURNED,
    FAILED
  }

  final Held held;
  final MemoryLeadership leadership;
  private final MemoryCoordinator client;
  private final CampaignConfig config;
  private final LeaderTask task;
  private final CompletableFuture<EndReason> end = new CompletableFuture<>();
  private final List<Fence> attempted = new ArrayList<>();
  private volatile State state = State.CLAIMING;
  private volatile Optional<Thread> thread = Optional.empty();
  private volatile Optional<Throwable> thrown = Optional.empty();
  private volatile boolean closing;
  private volatile OptionalLong refused = OptionalLong.empty();
  private final MemoryJeopardy jeopardy;
  private final long startNanos;

  MemoryLeadershipRunner(
      MemoryCoordinator client,
      CampaignConfig config,
      LeaderTask task,
      Held held,
      MemoryLeadership leadership) {
    this.client = client;
    this.config = config;
    this.task = task;
    this.held = held;
    this.leadership = leadership;
    this.jeopardy = new MemoryJeopardy(task, leadership, client.defect());
    this.startNanos = client.backend().scheduler.nanos();
  }

  /** Returns the high-water token of the fence that rejected the claim, if one did. */
  OptionalLong refused() {
    return refused;
  }

  boolean hasLedFor(Duration tenure) {
    return client.backend().scheduler.nanos() - startNanos >= tenure.toNanos();
  }

  /** Notifies the task if the leadership has entered or left jeopardy. */
  void poll() {
    if (state == State.LEADING) {
      jeopardy.set(leadership.inJeopardy());
    }
  }

  State state() {
    return state;
  }

  Optional<Throwable> thrown() {
    return thrown;
  }

  boolean isOwnThread() {
    return thread.filter(t -> t == Thread.currentThread()).isPresent();
  }

  void interrupt() {
    thread.ifPresent(Thread::interrupt);
  }

  /** Ends the leadership. The task is notified only if its work has run. */
  void end(EndReason reason, boolean byClosing) {
    closing = byClosing;
    if (client.defect() == CoordinatorDefect.CALLS_ENDED_ON_THE_PROTOCOL_THREAD
        && state == State.RETURNED) {
      notifyEnded(reason);
    }
    end.complete(reason);
  }

  @Override
  public void run() {
    thread = Optional.of(Thread.currentThread());
    try {
      if (isPromoted()) {
        lead();
      } else {
        state = State.FAILED;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      if (state != State.FAILED || client.defect() != CoordinatorDefect.RELEASES_NO_FAILED_CLAIM) {
        releaseFences();
      }
      thread = Optional.empty();
    }
  }

  private void releaseFences() {
    attempted.forEach(fence -> fence.release(held.grant()));
    attempted.clear();
  }

  private boolean isPromoted() throws InterruptedException {
    return claimAll()
        && fencePredecessors()
        && leadership.remainingNanos() > 0
        && !leadership.wasStopped();
  }

  private void lead() throws InterruptedException {
    client.callWhenReachable(() -> client.backend().promoted(config.election(), held.token()));
    if (client.defect() == CoordinatorDefect.RELEASES_FENCES_BEFORE_THE_WORK) {
      releaseFences();
    }
    state = State.LEADING;
    client.locked(CoordinatorDefect.LOCKS_THE_WORK, this::work);
    leadership.drain();
    jeopardy.end();
    CoordinatorDefect omission =
        thrown.isPresent()
            ? CoordinatorDefect.OMITS_THE_SIGNAL_AFTER_A_FAILURE
            : CoordinatorDefect.OMITS_THE_SIGNAL_AFTER_A_RETURN;
    if (client.defect() != omission && !leadership.wasStopped()) {
      leadership.signalEnd();
    }
    state = State.RETURNED;
    EndReason reason = end.join();
    if (client.defect() != CoordinatorDefect.CALLS_ENDED_ON_THE_PROTOCOL_THREAD) {
      notifyEnded(reason);
    }
  }

  private void work() {
    try {
      if (client.defect() == CoordinatorDefect.DOES_NOT_AWAIT_STAGES
          && task instanceof AsyncLeaderTask async) {
        var _ = async.begin(leadership);
      } else {
        task.lead(leadership);
      }
    } catch (Throwable t) {
      thrown = leadership.wasStopped() ? Optional.empty() : Optional.of(t);
      if (t instanceof Error && client.defect() == CoordinatorDefect.LETS_AN_ERROR_END_THE_CLIENT) {
        client.fail();
      }
    }
  }

  private void notifyEnded(EndReason reason) {
    if (client.omitsEnded(this, reason)) {
      return;
    }
    int times = client.defect() == CoordinatorDefect.CALLS_ENDED_TWICE_ON_CLOSE && closing ? 2 : 1;
    for (int i = 0; i < times; i++) {
      callEnded(reason, true);
    }
  }

  private void callEnded(EndReason reason, boolean again) {
    try {
      client.locked(CoordinatorDefect.LOCKS_THE_END, () -> task.ended(leadership, reason));
    } catch (RuntimeException _) {
      if (again && client.defect() == CoordinatorDefect.RETRIES_ENDED_IF_IT_THROWS) {
        callEnded(reason, false);
      }
    }
  }

  private boolean fencePredecessors() {
    if (client.defect() == CoordinatorDefect.SKIPS_FENCING_ACTIONS) {
      return true;
    }
    for (Inherited inherited : held.predecessors()) {
      for (FencingStep step : config.fencing()) {
        boolean done = client.fencing().fence(step, target(inherited.predecessor(), step));
        if (!done && step.must() && client.defect() != CoordinatorDefect.IGNORES_FAILED_ACTIONS) {
          return false;
        }
      }
    }
    return true;
  }

  private FencingTarget target(Predecessor predecessor, FencingStep step) {
    GrantId grant =
        client.defect() == CoordinatorDefect.FENCES_THE_WRONG_GRANT
            ? new GrantId(0, 0)
            : predecessor.grant();
    return new FencingTarget(
        leadership.space(),
        new Predecessor(
            predecessor.token(),
            grant,
            predecessor.session(),
            predecessor.candidate(),
            predecessor.incarnation()),
        held.token(),
        () -> step.timeout());
  }

  private boolean claimAll() throws InterruptedException {
    Set<String> names = new TreeSet<>(held.toClaim());
    List<Fence> own = new ArrayList<>(config.fences());
    own.forEach(fence -> names.remove(fence.name()));
    if (!names.isEmpty()) {
      return false;
    }
    if (client.defect() == CoordinatorDefect.CLAIMS_THE_FIRST_FENCE_ONLY && own.size() > 1) {
      own = own.subList(0, 1);
    }
    for (Fence fence : own) {
      if (!claim(fence)) {
        return false;
      }
    }
    return true;
  }

  private boolean claim(Fence fence) throws InterruptedException {
    Claim claim =
        new Claim(
            leadership.space(),
            held.token(),
            held.grant(),
            () -> Duration.ofNanos(leadership.remainingNanos()));
    attempted.add(fence);
    try {
      client.lockedClaim(fence, claim);
      return true;
    } catch (StaleTokenException e) {
      refused = OptionalLong.of(Long.parseLong(e.failure().allowed()));
      return client.defect() == CoordinatorDefect.IGNORES_REJECTED_CLAIMS;
    } catch (IncumbentException _) {
      return client.defect() == CoordinatorDefect.IGNORES_REJECTED_CLAIMS;
    } catch (RuntimeException _) {
      return client.defect() == CoordinatorDefect.IGNORES_FAILED_CLAIMS;
    }
  }
}
