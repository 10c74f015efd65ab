package dev.incumbent.lab.simulation.churn;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.store.SimStore;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Runs a world whose faults have healed, and checks that the churn has left nothing behind. Each
 * rule must hold eventually, in this order.
 *
 * <pre>
 * unclosed-client  a client that was closed finishes closing
 * unanswered       every call is answered
 * unfinished       every closed candidacy finishes
 * metadata         the coordinator shows each open candidacy with its user's metadata
 * starved          once all work returns immediately, each open candidacy leads and finishes
 * ghost            no election then has an entry of a live session
 * blocked          each process can lead again
 * falsely-busy     an attempt that does not wait succeeds right afterwards
 * </pre>
 */
final class RecoveryCheck {
  /** Far beyond any promised bound, so that only what would last forever is reported. */
  private static final long PATIENCE_NANOS = 90_000 * Scheduler.MILLI;

  private static final long STEP_NANOS = 7 * Scheduler.MILLI;

  /** A session's place in an election, as its holder or in its queue. */
  private record Entry(ElectionName election, CandidateName candidate, Bytes metadata) {}

  private final SimWorld world;

  /** Whether an election was found paused since this was last reset. */
  private boolean sawPause;

  RecoveryCheck(SimWorld world) {
    this.world = world;
  }

  void run() {
    await("unclosed-client", it -> Optional.of("is closing").filter(_ -> isClosing(it)));
    awaitAnswers();
    await("unfinished", it -> unfinished(it, candidacy -> candidacy.closed));
    await("metadata", this::wrongMetadata);
    world.trace.record("world", () -> "drains");
    clients().forEach(it -> ChurnUser.of(it).drain());
    awaitAllFinished("starved");
    await("ghost", it -> entries(it).stream().filter(this::isKnowable).findFirst());
    world.trace.record("world", () -> "probes");
    if (world.coordinator instanceof SimStore store) {
      // A stale read could show a lease that a rollback has lost, which is then waited for (S-2).
      // That includes the answer to a query that is already on its way.
      store.makeReliable();
      awaitAnswers();
    }
    for (SimClient client : clients()) {
      for (int election = 0; election < world.scenario.shape().elections(); election++) {
        probe(client, election);
      }
    }
  }

  /**
   * A rollback can restore an entry after its session has seen its end and stopped following the
   * record. That session never renews the entry, which ends as a dead process's does.
   */
  private boolean isKnowable(Entry entry) {
    return !(world.coordinator instanceof SimStore store
        && store.recordCheck().wasRolledBack(entry.election()));
  }

  private static boolean isClosing(SimClient client) {
    return ChurnUser.of(client).isClosing();
  }

  private List<SimClient> clients() {
    return world.processes.stream().map(RecoveryCheck::clientOf).toList();
  }

  private static SimClient clientOf(SimProcess process) {
    return Objects.requireNonNull(process.client());
  }

  /** Runs until no client has that problem. */
  private void await(String rule, Function<SimClient, Optional<?>> problem) {
    long untilNanos = world.scheduler.now() + PATIENCE_NANOS;
    for (SimProcess process : world.processes) {
      Optional<?> found = problem.apply(clientOf(process));
      while (found.isPresent()) {
        if (world.scheduler.now() >= untilNanos) {
          throw new ViolationException(rule, clientOf(process) + ": " + found.get());
        }
        resumeElections();
        world.runUntil(world.scheduler.now() + STEP_NANOS);
        found = problem.apply(clientOf(process));
      }
    }
  }

  private void awaitAnswers() {
    await("unanswered", it -> ChurnUser.of(it).check.pendingCall());
  }

  private void awaitAllFinished(String rule) {
    await(rule, it -> unfinished(it, _ -> true));
  }

  /** A pause can still take effect: it is retried, or restored by a client that was idle (S-1). */
  private void resumeElections() {
    SimClient operator = clientOf(world.processes.getFirst());
    for (ElectionView view : elections()) {
      if (view.conditions().paused()) {
        sawPause = true;
        if (!isClosing(operator) && !operator.application().calls().hasPendingChange()) {
          var resume = new Operation.Operate(view.election(), new OperatorAct.Resume());
          operator.application().calls().change(operator, resume);
        }
      }
    }
  }

  private List<ElectionView> elections() {
    List<ElectionView> views = new ArrayList<>();
    for (int i = 0; i < world.scenario.shape().elections(); i++) {
      world.coordinator.election(SimApplication.electionName(i)).ifPresent(views::add);
    }
    return views;
  }

  private static Optional<Candidacy> unfinished(SimClient client, Predicate<Candidacy> test) {
    return ChurnUser.of(client).check.unfinished().stream().filter(test).findFirst();
  }

  /** The coordinator's entries for the client's current session. */
  private List<Entry> entries(SimClient client) {
    List<Entry> entries = new ArrayList<>();
    for (ElectionView view : elections()) {
      view.holder()
          .filter(it -> client.session().equals(Optional.of(it.session())))
          .ifPresent(it -> entries.add(new Entry(view.election(), it.candidate(), it.metadata())));
      view.queue().stream()
          .filter(it -> client.session().equals(Optional.of(it.session())))
          .forEach(it -> entries.add(new Entry(view.election(), it.candidate(), it.metadata())));
    }
    return entries;
  }

  private Optional<String> wrongMetadata(SimClient client) {
    for (Entry entry : entries(client)) {
      for (Candidacy it : ChurnUser.of(client).check.unfinished()) {
        if (entry.election().equals(SimApplication.electionName(it.election))
            && entry.candidate().equals(it.name())
            && it.metadata.filter(wanted -> !wanted.equals(entry.metadata())).isPresent()) {
          return Optional.of(it + " is shown with '" + entry.metadata().toUtf8() + "'");
        }
      }
    }
    return Optional.empty();
  }

  /**
   * The cluster grants to the waiter of a crashed process until its session has expired. That
   * waiter's lock delay follows.
   */
  private boolean isHeldByDeadSession(int election) {
    return world
        .coordinator
        .election(SimApplication.electionName(election))
        .map(RecoveryCheck::blockingSession)
        .filter(Optional::isPresent)
        .filter(session -> clients().stream().noneMatch(it -> it.session().equals(session)))
        .isPresent();
  }

  private static Optional<SessionId> blockingSession(ElectionView view) {
    return view.conditions().lockDelay().isPresent()
        ? view.history().stream().findFirst().map(ElectionView.Past::session)
        : view.holder().map(ElectionView.Holder::session);
  }

  private void probe(SimClient client, int election) {
    ChurnUser user = ChurnUser.of(client);
    CandidateName name = user.name(client.application().number() + 1);
    user.campaign(election, name, false);
    awaitAllFinished("blocked");
    sawPause = false;
    Candidacy attempt = user.campaign(election, name, true);
    awaitAllFinished("blocked");
    if (!attempt.wasGranted && !sawPause && !isHeldByDeadSession(election)) {
      throw new ViolationException("falsely-busy", client + " does not lead with " + attempt);
    }
  }
}
