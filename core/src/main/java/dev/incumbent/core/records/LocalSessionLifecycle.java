package dev.incumbent.core.records;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.sync.LocalSession;
import dev.incumbent.core.records.sync.Participation;
import dev.incumbent.core.records.sync.RecordSync;
import dev.incumbent.core.records.sync.ReportedState;
import dev.incumbent.error.Failure;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.session.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The lifecycle of the client's session. It is opened locally, renewed by writing the records in
 * which it leads, and closed in every record that lists it.
 */
final class LocalSessionLifecycle {
  private final RecordStep step;
  private final RecordSyncs syncs;
  private final RenewalRounds renewing;

  /** Present from {@code Open} until it has been closed in every record, or another replaces it. */
  private Optional<LocalSession> session = Optional.empty();

  LocalSessionLifecycle(RecordStep step, RecordSyncs syncs, RenewalRounds renewing) {
    this.step = step;
    this.syncs = syncs;
    this.renewing = renewing;
  }

  void attach(long connection, ClientMessage.Attach message) {
    find(message.session())
        .ifPresent(it -> {
          it.attach(connection);
          it.send(stateOf(it));
        });
  }

  void open(long connection, ClientMessage.Open message) {
    Optional<Failure> refusal = refusal(message);
    if (refusal.isPresent()) {
      step.send(connection, new ServerMessage.OpenRefused(message.session(), refusal.get()));
      return;
    }
    if (find(message.session()).isEmpty()) {
      syncs.leaveAll();
      session =
          Optional.of(
              new LocalSession(
                  step, connection, message.session(), message.ttlMillis(), message.client()));
      renewing.begin(session);
    }
    session.orElseThrow().attach(connection);
    renewing.arrived(message.renewal(), true);
  }

  void renew(long connection, ClientMessage.Renew message) {
    if (known(connection, message.session()).isPresent()) {
      renewing.arrived(message.renewal(), false);
    }
  }

  void request(long connection, ClientMessage.Request message) {
    known(connection, message.session())
        .filter(it -> !it.answersAgain(message.sequence(), message.acknowledged()))
        .ifPresent(it -> ask(it, message));
  }

  private void ask(LocalSession it, ClientMessage.Request message) {
    Operation operation = message.operation();
    if (operation instanceof Operation.Put || operation instanceof Operation.Delete) {
      it.answer(
          message.sequence(), new OperationResult.Failed(UnsupportedRequests.keyValueStore()));
      return;
    }
    Command command =
        new Command.Sequenced(it.id(), message.sequence(), message.acknowledged(), operation);
    syncs
        .at(operation.election())
        .partOf(it)
        .ask(command, message.sequence(), Optional.of(operation));
  }

  void close(long connection, ClientMessage.Close message) {
    Optional<LocalSession> closing = known(connection, message.session());
    if (closing.isPresent() && !closing.get().isClosing()) {
      closing.get().close();
      renewing.begin(Optional.empty());
      for (RecordSync sync : syncs.all()) {
        boolean known = sync.state().filter(it -> it.knows(message.session())).isPresent();
        sync.part().ifPresent(it -> it.close(known));
        syncs.at(sync.name());
      }
    }
  }

  /** Reports the end of a closing session once it has been closed in every record. */
  void settle() {
    boolean closed =
        session.filter(LocalSession::isClosing).isPresent()
            && syncs.all().stream()
                .noneMatch(it -> it.part().filter(Participation::hasAsked).isPresent());
    if (closed) {
      LocalSession it = session.orElseThrow();
      session = Optional.empty();
      syncs.leaveAll();
      it.send(new ServerMessage.SessionGone(it.id()));
    }
  }

  private Optional<LocalSession> find(SessionId id) {
    return session.filter(it -> it.id().equals(id));
  }

  private Optional<LocalSession> known(long connection, SessionId id) {
    Optional<LocalSession> found = find(id);
    found.ifPresent(it -> it.attach(connection));
    if (found.isEmpty()) {
      step.send(connection, new ServerMessage.SessionGone(id));
    }
    return found;
  }

  private Optional<Failure> refusal(ClientMessage.Open message) {
    Duration least = LeaseTimings.MIN_TTL;
    if (step.capabilities().smallestLease().compareTo(least) > 0) {
      least = step.capabilities().smallestLease();
    }
    long longest = RecordState.LONGEST_TTL.toMillis();
    boolean inRange = message.ttlMillis() >= least.toMillis() && message.ttlMillis() <= longest;
    return inRange
        ? Optional.empty()
        : Optional.of(
            Failure.rejected(
                "ttl in ms",
                Long.toString(message.ttlMillis()),
                least.toMillis() + " to " + longest + " with this store"));
  }

  private ServerMessage stateOf(LocalSession it) {
    List<ServerMessage.Held> held = new ArrayList<>();
    List<ServerMessage.Queued> queued = new ArrayList<>();
    for (RecordSync sync : syncs.all()) {
      Optional<ReportedState> reported = sync.part().map(Participation::reported);
      reported.flatMap(ReportedState::held).ifPresent(held::add);
      reported
          .map(ReportedState::queued)
          .orElse(List.of())
          .forEach(name -> queued.add(new ServerMessage.Queued(sync.name(), name)));
    }
    return new ServerMessage.SessionState(it.id(), it.change(), held, queued);
  }

  void checkInvariants() {
    boolean isOpen = session.isPresent() && !session.get().isClosing();
    check(isOpen == renewing.hasSession(), "a session is renewed until it starts to close");
  }
}
