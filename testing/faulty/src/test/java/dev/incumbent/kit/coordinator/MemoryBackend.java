package dev.incumbent.kit.coordinator;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.kit.coordinator.ElectionState.Held;
import dev.incumbent.kit.coordinator.ElectionState.QueueEntry;
import dev.incumbent.session.SessionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An in-process backend that is correct unless it is given a defect. It has sessions with leases,
 * one {@link Elector}, and its own {@link VirtualScheduler}.
 *
 * <p>Threads: thread-safe.
 */
final class MemoryBackend implements AutoCloseable {
  /** A session's grants and queued candidacies, and the reasons why leaderships ended. */
  record Synced(Map<String, Held> held, Set<String> queued, Map<FencingToken, EndReason> ends) {}

  final CoordinatorDefect defect;
  private final Elector elector;
  private final MemoryOperatorActions operators;
  private final MemorySessions sessions;
  final MemoryValues values = new MemoryValues(this);
  final VirtualScheduler scheduler = new VirtualScheduler();
  private boolean down;

  MemoryBackend(CoordinatorDefect defect) {
    this.defect = defect;
    this.elector = new Elector(defect, scheduler::nanos);
    this.operators = new MemoryOperatorActions(elector, defect);
    this.sessions = new MemorySessions(defect);
    scheduler.enter(this::expire);
  }

  @Override
  public void close() {
    scheduler.end();
  }

  synchronized void restart() {
    elector.restart();
    sessions.restartLeases(scheduler.nanos());
  }

  /** Starts an outage, and returns the action that ends it. */
  synchronized Step loseQuorum() {
    down = true;
    return this::regainQuorum;
  }

  private synchronized void regainQuorum() {
    down = false;
    sessions.restartLeases(scheduler.nanos());
  }

  static String candidacyKey(ElectionName election, CandidateName candidate) {
    return election + "\n" + candidate;
  }

  /** Opens the session, or renews it. */
  synchronized Synced sync(SessionId id, long ttlNanos, boolean renews) {
    if (defect != CoordinatorDefect.RENEWS_WITHOUT_A_QUORUM) {
      requireQuorumUnless(CoordinatorDefect.GRANTS_WITHOUT_A_QUORUM);
    }
    sessions.openOrRenew(id, ttlNanos, renews, scheduler.nanos());
    Map<String, Held> held = new TreeMap<>();
    Set<String> queued = new TreeSet<>();
    for (ElectionState state : elector.elections.values()) {
      state
          .holder
          .filter(h -> h.by().session().equals(id))
          .ifPresent(h -> held.put(candidacyKey(state.name, h.by().candidate()), h));
      state.queue.stream()
          .filter(s -> s.session().equals(id))
          .forEach(s -> queued.add(candidacyKey(state.name, s.candidate())));
    }
    return new Synced(held, queued, new HashMap<>(elector.ends));
  }

  /** Returns whether the candidate has joined the election. */
  synchronized boolean campaign(ElectionName election, QueueEntry entry, boolean onlyIfVacant) {
    requireQuorumUnless(CoordinatorDefect.GRANTS_WITHOUT_A_QUORUM);
    ElectionState state = elector.elections.computeIfAbsent(election, ElectionState::new);
    boolean vacant = state.holder.isEmpty() && state.queue.isEmpty();
    if (onlyIfVacant && !vacant && defect != CoordinatorDefect.WAITS_ALTHOUGH_ONLY_IF_VACANT) {
      return false;
    }
    elector.join(state, entry);
    return true;
  }

  synchronized void leave(ElectionName election, SessionId session, CandidateName candidate) {
    requireQuorum();
    if (defect != CoordinatorDefect.KEEPS_DEPARTED_CANDIDATES) {
      elector.require(election).queue.removeIf(s -> s.is(session, candidate));
    }
  }

  synchronized void promoted(ElectionName election, FencingToken token) {
    requireQuorumUnless(CoordinatorDefect.GRANTS_WITHOUT_A_QUORUM);
    elector
        .current(election, token)
        .ifPresent(held -> elector.promoted(elector.require(election), held));
  }

  /** Ends the leadership with this token, if it is still the current one. */
  synchronized void release(
      ElectionName election,
      FencingToken token,
      EndReason reason,
      Optional<CandidateName> successor) {
    requireQuorum();
    if (elector.current(election, token).isPresent()) {
      elector.end(elector.require(election), reason, successor);
    }
  }

  synchronized void abandon(ElectionName election, FencingToken token) {
    requireQuorum();
    Optional<Held> held = elector.current(election, token);
    if (held.isPresent() && held.get().withdrawn().isEmpty()) {
      elector.require(election).holder =
          held.map(h -> h.withdrawn(EndReason.ABANDONED, scheduler.nanos()));
    }
  }

  synchronized void revoke(ElectionName election, FencingToken token) {
    requireQuorum();
    ElectionState state = elector.require(election);
    Optional<Held> held =
        state.holder.filter(
            h -> h.token().equals(token) || defect == CoordinatorDefect.REVOKES_WHATEVER_THE_TOKEN);
    if (held.isPresent() && defect == CoordinatorDefect.REVOKES_WITHOUT_WAITING) {
      elector.end(state, EndReason.REVOKED, Optional.empty());
    } else if (held.isPresent()) {
      state.holder = held.map(h -> h.withdrawn(EndReason.REVOKED, scheduler.nanos()));
    }
  }

  synchronized FencingToken requestHandOver(ElectionName election, CandidateName to) {
    requireQuorum();
    ElectionState state = elector.require(election);
    if (state.holder.isEmpty() && defect == CoordinatorDefect.ANSWERS_FOR_UNKNOWN_ELECTIONS) {
      return elector.newestToken();
    }
    Held held =
        state.holder.orElseThrow(() ->
            Failure.of(FailureCode.NOT_FOUND, "there is no leader in " + election).toException());
    requireSuccessor(election, to);
    if (defect != CoordinatorDefect.FORGETS_REQUESTED_HAND_OVERS) {
      state.holder = Optional.of(held.withHandOverTo(to));
    }
    return held.token();
  }

  /** Rejects a hand-over to a candidate that is not queued, or in a paused election. */
  synchronized void requireSuccessor(ElectionName election, CandidateName to) {
    requireQuorum();
    ElectionState state = elector.require(election);
    if (state.paused && defect != CoordinatorDefect.HANDS_OVER_WHILE_PAUSED) {
      throw Failure.rejected("hand-over", election.value(), "one that is not paused").toException();
    }
    if (state.queue.stream().noneMatch(s -> s.candidate().equals(to))) {
      throw Failure.of(FailureCode.NOT_FOUND, "no such candidate is queued: " + to).toException();
    }
  }

  synchronized boolean updateMetadata(
      ElectionName election, SessionId session, CandidateName candidate, Bytes metadata) {
    requireQuorum();
    return elector.update(elector.require(election), session, candidate, metadata);
  }

  synchronized void operate(ElectionName election, OperatorAct act, String by) {
    requireQuorum();
    operators.act(elector.require(election), act, by);
  }

  synchronized void remove(ElectionName election) {
    requireQuorum();
    ElectionState state = elector.require(election);
    boolean isFree = state.holder.isEmpty() && state.queue.isEmpty();
    if (!isFree && defect != CoordinatorDefect.ACCEPTS_REMOVAL_OF_AN_ACTIVE_ELECTION) {
      throw Failure.rejected("removal", election.value(), "one without candidates").toException();
    }
    if (isFree && defect != CoordinatorDefect.KEEPS_REMOVED_ELECTIONS) {
      elector.elections.remove(election);
    }
  }

  /** Raises the floor, but only if the token is the current leadership's. */
  synchronized void raiseFloor(ElectionName election, FencingToken token, long above) {
    requireQuorum();
    elector
        .current(election, token)
        .ifPresent(held -> elector.raiseFor(elector.require(election), held, above));
  }

  /** Handles a client whose connections closed while its session was still open. */
  synchronized void lost(SessionId id) {
    if (!down && defect != CoordinatorDefect.IGNORES_CLOSED_CONNECTIONS) {
      revoke(id, EndReason.CRASHED);
    }
  }

  private void revoke(SessionId id, EndReason reason) {
    for (ElectionState state : elector.elections.values()) {
      state
          .holder
          .filter(held -> held.by().session().equals(id))
          .filter(held ->
              held.by().revocation() == Revocation.ON_SUSPICION
                  || defect == CoordinatorDefect.IGNORES_THE_REVOCATION_POLICY)
          .ifPresent(_ -> elector.end(state, reason, Optional.empty()));
    }
  }

  synchronized void closeSession(SessionId id) {
    requireQuorum();
    endSession(id, EndReason.CLOSED);
  }

  synchronized Optional<ElectionView> view(ElectionName election) {
    return Optional.ofNullable(elector.elections.get(election)).map(state -> state.view(defect));
  }

  synchronized List<ElectionView> views() {
    return elector.elections.values().stream().map(c -> c.view(defect)).toList();
  }

  synchronized Optional<Held> holder(ElectionName election) {
    return Optional.ofNullable(elector.elections.get(election)).flatMap(c -> c.holder);
  }

  synchronized FencingToken newestToken() {
    return elector.newestToken();
  }

  synchronized int logSize() {
    return elector.log.size();
  }

  synchronized List<ElectionEvent> logFrom(int index) {
    return List.copyOf(elector.log.subList(index, elector.log.size()));
  }

  synchronized boolean hasQuorum() {
    return !down;
  }

  synchronized void requireQuorum() {
    if (down) {
      throw Failure.of(FailureCode.NO_QUORUM, "the backend is down").toException();
    }
  }

  private void requireQuorumUnless(CoordinatorDefect tolerated) {
    if (defect != tolerated) {
      requireQuorum();
    }
  }

  private synchronized void expire() {
    boolean unwatched =
        defect == CoordinatorDefect.ENDS_LEASES_ONLY_FOR_A_WAITER
            && elector.elections.values().stream().allMatch(it -> it.queue.isEmpty());
    if (down || unwatched) {
      return;
    }
    long now = scheduler.nanos();
    sessions.expired(now).forEach(id -> endSession(id, EndReason.EXPIRED));
    if (defect != CoordinatorDefect.HAS_NO_FAILURE_DETECTOR) {
      sessions.suspicious(now).forEach(id -> revoke(id, EndReason.SILENT));
    }
    for (ElectionState state : elector.elections.values()) {
      state
          .holder
          .filter(held -> hasWithdrawalExpired(held, now))
          .flatMap(Held::withdrawn)
          .ifPresent(reason -> elector.end(state, reason, Optional.empty()));
    }
    elector.grantDue();
  }

  private boolean hasWithdrawalExpired(Held held, long now) {
    return held.withdrawn().isPresent()
        && sessions
            .ttlNanos(held.by().session())
            .filter(ttl -> now - held.withdrawnNanos() > ttl)
            .isPresent();
  }

  private void endSession(SessionId id, EndReason reason) {
    sessions.end(id);
    for (ElectionState state : elector.elections.values()) {
      state.queue.removeIf(s -> s.session().equals(id));
      if (state.holder.filter(h -> h.by().session().equals(id)).isPresent()) {
        elector.end(state, reason, Optional.empty());
      }
    }
  }
}
