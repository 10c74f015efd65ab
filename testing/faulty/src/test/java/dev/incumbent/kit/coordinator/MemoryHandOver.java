package dev.incumbent.kit.coordinator;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.kit.coordinator.ElectionState.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The hand-overs requested for one leadership. Threads: thread-safe. */
final class MemoryHandOver {
  private record Request(CandidateName to, long dueNanos, CompletableFuture<Void> stage) {}

  private final MemoryCoordinator client;
  private final ElectionName election;
  private final List<Request> requests = new ArrayList<>();
  private Optional<CandidateName> successor = Optional.empty();
  private Optional<CompletableFuture<Void>> inProgress = Optional.empty();
  private long startNanos;

  MemoryHandOver(MemoryCoordinator client, ElectionName election) {
    this.client = client;
    this.election = election;
  }

  private VirtualScheduler scheduler() {
    return client.backend().scheduler;
  }

  synchronized CompletionStage<Void> schedule(CandidateName to, Duration delay) {
    long wait =
        client.defect() == CoordinatorDefect.HANDS_OVER_TOO_EARLY
            ? delay.toNanos() / 2
            : delay.toNanos();
    Request request = new Request(to, scheduler().nanos() + wait, new CompletableFuture<>());
    requests.add(request);
    return request.stage.minimalCompletionStage();
  }

  synchronized Optional<CandidateName> successor() {
    return successor;
  }

  /** Returns whether the work must stop for a hand-over. */
  synchronized boolean isDue(Held held) {
    if (successor.isEmpty() && held.handOver().isPresent()) {
      begin(held.handOver().get(), Optional.empty());
    }
    boolean stops = false;
    for (Request request : List.copyOf(requests)) {
      if (successor.isEmpty() && scheduler().nanos() - request.dueNanos >= 0) {
        requests.remove(request);
        stops |= tryToBegin(request);
      }
    }
    return stops || successor.isPresent();
  }

  private boolean tryToBegin(Request request) {
    try {
      client.backend().requireSuccessor(election, request.to);
      begin(request.to, Optional.of(request.stage));
      return true;
    } catch (IncumbentException e) {
      client.callbacks().execute(() -> request.stage.completeExceptionally(e));
      return e.code() == FailureCode.NOT_FOUND
          && client.defect() == CoordinatorDefect.STOPS_FOR_AN_UNKNOWN_SUCCESSOR;
    }
  }

  private void begin(CandidateName to, Optional<CompletableFuture<Void>> stage) {
    successor = Optional.of(to);
    inProgress = stage;
    startNanos = scheduler().nanos();
  }

  /** Returns whether the defect's timer is still delaying the hand-over. */
  synchronized boolean waitsForATimer() {
    return client.defect() == CoordinatorDefect.HANDS_OVER_BY_A_TIMER
        && successor.isPresent()
        && scheduler().nanos() - startNanos < client.ttlNanos() * 6 / 10;
  }

  /** Completes all requests when the leadership ends, with or without a release. */
  synchronized void end(boolean released) {
    inProgress.ifPresent(stage -> complete(stage, released));
    if (client.defect() != CoordinatorDefect.KEEPS_SCHEDULED_HAND_OVERS) {
      requests.forEach(request -> complete(request.stage, false));
    }
    requests.clear();
    inProgress = Optional.empty();
    successor = Optional.empty();
  }

  private void complete(CompletableFuture<Void> stage, boolean released) {
    Failure lost = Failure.of(FailureCode.LEADERSHIP_LOST, "the leadership ended first");
    client
        .callbacks()
        .execute(() -> {
          if (released) {
            stage.complete(null);
          } else {
            stage.completeExceptionally(lost.toException());
          }
        });
  }
}
