package dev.incumbent.agent;

import dev.incumbent.agent.RemoteCandidacy.Reason;
import dev.incumbent.agent.RemoteCandidacy.State;
import dev.incumbent.agent.RemoteCandidacy.WorkResult;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.AsyncCloseable;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.periodic.JobRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A candidacy with its own campaign in an election. Thread-safe. */
final class ServiceCandidacy extends AgentCandidacy implements AsyncLeaderTask {
  private final AgentFences named;
  private final Supplier<AgentFences.Opened> opener;
  private final CampaignConfig.Builder campaign;
  private Optional<AgentFences.Opened> fences = Optional.empty();
  private @Nullable Candidacy candidacy;
  private @Nullable String rejection;

  ServiceCandidacy(AgentContext agent, CampaignRequest request, AgentFences named) {
    super(agent, request);
    this.named = named;
    opener = named.opener(request.fences(), request.election());
    campaign = request.campaign(candidate);
    var _ = campaign.build(); // Rejects an invalid request in its own call.
  }

  @Override
  void start() {
    String who = "'%s' in '%s' ".formatted(candidate, request().election());
    request().describeWait().ifPresent(it -> agent.output().note(who + it));
    Executor executor = request().fences().isEmpty() ? Runnable::run : agent.workers();
    executor.execute(this::open);
  }

  /** Opens and checks the fences, so that a standby finds a mistake early, and then campaigns. */
  private void open() {
    Optional<Throwable> failure = Optional.empty();
    try {
      if (refresh() != State.LOST) {
        use(opener.get()).requireUsable();
      }
    } catch (Exception e) {
      // The fence's store may be back before the claim, which reports its own failure.
      failure = named.isOutage(e) ? Optional.empty() : Optional.of(e);
    }
    campaignOrEnd(failure);
  }

  private synchronized AgentFences.Opened use(AgentFences.Opened opened) {
    fences = Optional.of(opened);
    opened.applyTo(campaign);
    campaign.revocation(request().revocation());
    return opened;
  }

  /** After a resignation or a revocation, the coordinator's client does not rejoin by itself. */
  private synchronized void campaignOrEnd(Optional<Throwable> failure) {
    candidacy = null;
    if (failure.isPresent()) {
      rejection = failure.get().getMessage();
      agent.rejections().add(request().election().value(), "rejected: " + rejection);
      remote.end(Reason.REJECTED);
    }
    if (refresh() == State.LOST) {
      fences.ifPresent(it -> agent.workers().execute(it::close));
      return;
    }
    try {
      candidacy = agent.coordinator().campaign(campaign.build(), this);
      var _ =
          candidacy
              .finished()
              .whenComplete(
                  (_, e) -> campaignOrEnd(Optional.ofNullable(e).map(Throwable::getCause)));
    } catch (RuntimeException e) {
      campaignOrEnd(Optional.of(e));
    }
  }

  @Override
  public synchronized CompletionStage<?> begin(Leadership leadership) {
    long startNanos = System.nanoTime();
    String mark = request().isLock() ? JobRecord.lockMetadata().toUtf8() : "";
    leadership.annotateEnd(mark);
    CompletionStage<WorkResult> work = take(leadership);
    List<String> names = request().fences();
    for (int i = 0; i < names.size(); i++) {
      addSql(names.get(i), fences.orElseThrow().opened(i), leadership, List.of());
    }
    if (request().announce()) {
      var _ = announce().thenRun(remote::reveal);
    }
    refresh();
    return work.thenAccept(result -> {
      Duration led = Duration.ofNanos(System.nanoTime() - startNanos);
      result.error().ifPresent(it -> ServiceErrors.annotateEnd(leadership, led, it));
      if (result.returned() && !request().isLock()) {
        JobRecord.annotateFinished(leadership);
      }
      if (remote.findReason().equals(Optional.of(Reason.NOT_FETCHED))) {
        leadership.annotateEnd(("the application did not fetch the grant " + mark).strip());
      }
    });
  }

  /** Keeps the client from rejoining after a hand-over. On this thread, closing does not wait. */
  @Override
  public void ended(Leadership leadership, EndReason reason) {
    findIfLost().ifPresent(Candidacy::close);
  }

  private synchronized Optional<Candidacy> findIfLost() {
    return Optional.ofNullable(refresh() == State.LOST ? candidacy : null);
  }

  @Override
  synchronized void lost() {
    if (remote.findAbandoned().isEmpty() && candidacy != null) {
      if (candidacy instanceof AsyncCloseable async) {
        // An outage can block every worker, and this campaign would then be granted after it.
        agent.replies().execute(async::closeAsync);
      } else {
        agent.workers().execute(candidacy::close);
      }
    }
  }

  /** Shows the election as failing, unless the application has metadata of its own. */
  @Override
  synchronized void stallChanged(Optional<String> cause) {
    if (candidacy != null && request().metadata().isEmpty() && !request().isLock()) {
      var _ = candidacy.updateMetadata(ServiceErrors.metadata(cause));
    }
  }

  @Override
  synchronized Optional<String> findOwnProblem() {
    return Optional.ofNullable(rejection);
  }
}
