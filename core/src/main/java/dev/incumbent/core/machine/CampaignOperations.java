package dev.incumbent.core.machine;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.persistent.PersistentMap;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The operations on an election's candidates: joining and leaving the queue, and naming a
 * successor.
 */
final class CampaignOperations {
  private final StateTransaction transaction;
  private final Leaderships leaderships;

  CampaignOperations(StateTransaction transaction, Leaderships leaderships) {
    this.transaction = transaction;
    this.leaderships = leaderships;
  }

  OperationResult campaign(SessionId id, Operation.Campaign campaign) {
    return campaign(id, campaign, campaign.onlyIfVacant());
  }

  /**
   * Restores the entry of an accepted campaign, in place of any other of its name. One that was
   * {@code onlyIfVacant} is waiting because it has raised the floor, and must not be refused now.
   */
  void rejoin(SessionId id, Operation.Campaign campaign) {
    cancel(id, new Operation.Cancel(campaign.election(), campaign.candidate()));
    campaign(id, campaign, false);
  }

  private OperationResult campaign(SessionId id, Operation.Campaign campaign, boolean ifVacant) {
    ElectionName name = campaign.election();
    SessionRecord session = transaction.session(id).orElseThrow();
    if (session.candidacies().containsKey(new Campaign.CandidacyKey(name, campaign.candidate()))) {
      return RefusedResults.rejected(
          "candidate",
          campaign.candidate().value(),
          "one campaign per election and session, but it is already campaigning");
    }
    ElectionRecord election =
        transaction
            .election(name)
            .orElseGet(() ->
                ElectionRecord.unknown(name)
                    .withDeletedVersion(transaction.totals().removedVersion()));
    if (ifVacant && !leaderships.isOpenTo(election, session)) {
      return RefusedResults.failed(
          FailureCode.UNAVAILABLE,
          "election '" + name + "' cannot be granted now, so the candidate did not join it");
    }
    enter(session, election, campaign);
    leaderships.grantNext(name);
    return new OperationResult.Done();
  }

  OperationResult cancel(SessionId id, Operation.Cancel cancel) {
    Optional<ElectionRecord> election = transaction.election(cancel.election());
    Optional<Campaign> waiting =
        transaction
            .session(id)
            .flatMap(s ->
                s.candidacies()
                    .find(new Campaign.CandidacyKey(cancel.election(), cancel.candidate())))
            .filter(c -> election.filter(e -> e.queue().containsKey(c.place())).isPresent());
    waiting.ifPresent(candidate -> leaderships.leave(election.orElseThrow(), candidate));
    return new OperationResult.Done();
  }

  OperationResult requestHandover(Operation.RequestHandover request) {
    Optional<ElectionRecord> election = transaction.election(request.election());
    Optional<Grant> holder = election.flatMap(ElectionRecord::holder);
    if (holder.isEmpty()) {
      return RefusedResults.notFound(
          "leadership of election", request.election().value(), "an election that has a leader");
    }
    if (election.orElseThrow().conditions().paused()) {
      return RefusedResults.failed(
          FailureCode.NOT_FOUND,
          "election '" + request.election() + "' is paused, so no candidate can be elected");
    }
    List<Campaign> named = waiting(election.orElseThrow(), request.to());
    if (named.size() != 1) {
      return noSuccessor(request, holder.get(), named);
    }
    Grant grant = holder.get();
    leaderships.requestHandover(
        election.orElseThrow(),
        grant,
        new Operation.Successor(named.getFirst().session(), request.to()));
    return new OperationResult.Noted(grant.token());
  }

  private void enter(SessionRecord session, ElectionRecord election, Operation.Campaign campaign) {
    long order = transaction.totals().lastOrder() + 1;
    transaction.set(transaction.totals().withLastOrder(order));
    Campaign candidate = session.kept(Campaign.of(session.id(), order, campaign));
    Campaign.CandidacyKey candidacyKey =
        new Campaign.CandidacyKey(election.name(), candidate.name());
    transaction.put(session.withCandidacies(session.candidacies().put(candidacyKey, candidate)));
    transaction.put(
        election
            .withQueue(election.queue().put(candidate.place(), candidate))
            .withPredecessors(election.predecessors().without(candidate)));
    transaction.observe(ElectionEvent.Kind.JOINED, election.name(), candidate);
  }

  private static List<Campaign> waiting(ElectionRecord election, CandidateName name) {
    List<Campaign> named = new ArrayList<>();
    for (Campaign candidate : election.queue().values()) {
      if (candidate.name().equals(name)) {
        named.add(candidate);
      }
    }
    return named;
  }

  private static OperationResult noSuccessor(
      Operation.RequestHandover request, Grant holder, List<Campaign> named) {
    String to = request.to().value();
    if (named.size() > 1) {
      return RefusedResults.failed(
          Failure.rejected(
              "successor",
              to,
              "a name that only one waiting candidate has, but it is used in sessions "
                  + named.get(0).session()
                  + " and "
                  + named.get(1).session()));
    }
    return holder.candidate().name().equals(request.to())
        ? RefusedResults.rejected("successor", to, "a candidate other than the current leader")
        : RefusedResults.notFound(
            "candidate", to, "a candidate that is waiting in '" + request.election() + "'");
  }

  /**
   * The operations on an existing candidacy: taking over from a holder of lower priority, and
   * updating its metadata.
   *
   * <p>Guarantees: S-5 (a preference is only a request to the holder, which stops its work and
   * releases first). The candidate measures on its own clock how long it has campaigned and how
   * long it has observed one leadership.
   */
  static final class CandidacyOperations {
    private final StateTransaction transaction;
    private final Leaderships leaderships;

    CandidacyOperations(StateTransaction transaction, Leaderships leaderships) {
      this.transaction = transaction;
      this.leaderships = leaderships;
    }

    OperationResult prefer(SessionId id, Operation.Prefer prefer) {
      Optional<ElectionRecord> election = transaction.election(prefer.election());
      Optional<Campaign> requested = findCampaign(id, prefer.election(), prefer.candidate());
      Optional<Grant> lower =
          election
              .flatMap(ElectionRecord::holder)
              .filter(
                  g -> requested.filter(c -> c.priority() > g.candidate().priority()).isPresent());
      if (lower.isEmpty()) {
        return new OperationResult.Done();
      }
      Grant grant = lower.get();
      boolean alreadyEnding = grant.withdrawal().isPresent() || grant.handover().isPresent();
      if (prefer.against().equals(Optional.of(grant.token())) && !alreadyEnding) {
        leaderships.requestHandover(
            election.orElseThrow(), grant, new Operation.Successor(id, prefer.candidate()));
      }
      return new OperationResult.Noted(grant.token());
    }

    OperationResult updateMetadata(SessionId id, Operation.UpdateMetadata update) {
      Optional<Campaign> existing = findCampaign(id, update.election(), update.candidate());
      if (existing.isEmpty()) {
        return RefusedResults.notFound(
            "candidate",
            update.candidate().value(),
            "a candidate of this session that is campaigning in '" + update.election() + "'");
      }
      if (!existing.get().metadata().equals(update.metadata())) {
        replace(update.election(), existing.get(), update.metadata());
      }
      return new OperationResult.Done();
    }

    private void replace(ElectionName name, Campaign before, Bytes metadata) {
      Campaign after = before.withMetadata(metadata);
      SessionRecord session = transaction.session(before.session()).orElseThrow();
      transaction.put(
          session.withCandidacies(
              session.candidacies().put(new Campaign.CandidacyKey(name, after.name()), after)));
      ElectionRecord election = transaction.election(name).orElseThrow();
      PersistentMap<Campaign.Place, Campaign> queue = election.queue();
      transaction.put(
          queue.containsKey(after.place())
              ? election.withQueue(queue.put(after.place(), after))
              : election.withHolder(election.holder().orElseThrow().withCandidate(after)));
      transaction.observe(ElectionEvent.Kind.UPDATED, name, after);
    }

    private Optional<Campaign> findCampaign(
        SessionId id, ElectionName election, CandidateName candidate) {
      return transaction
          .session(id)
          .flatMap(s -> s.candidacies().find(new Campaign.CandidacyKey(election, candidate)));
    }
  }
}
