package dev.incumbent.client;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.records.RecordCoordinator;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import dev.incumbent.store.LivenessLocks;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Loads the code with which a standby on a store replaces a crashed leader, which would otherwise
 * delay a fast failover. Two private coordinators share one record in memory, in virtual time.
 * Their other actions, such as replies and log lines, are dropped.
 *
 * <p>Threading: confined to the caller, and never blocks.
 */
final class TakeoverWarmUp {
  private static final ElectionName ELECTION = new ElectionName("warm-up");
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SplittableRandom random = new SplittableRandom(0);
  private Optional<StoredRecord> stored = Optional.empty();
  private ClockReading now = new ClockReading(0, 0);

  /** Returns the record after the takeover. */
  Optional<StoredRecord> run() {
    join(1);
    RecordCoordinator standby = join(2);
    for (int i = 1; i <= 2; i++) {
      now = new ClockReading(i * SECOND.toNanos(), 0);
      deliver(standby, new StoreEvent.Woken());
    }
    Operation report = new Operation.ReportPromoted(ELECTION, new FencingToken(2));
    send(standby, new ClientMessage.Request(new SessionId(2, 2), 2, 1, report));
    return stored;
  }

  private RecordCoordinator join(long id) {
    var store = new StoreCapabilities(true, SECOND, SECOND);
    var node = new RecordCoordinator("warm-up", store, SECOND, random::nextLong, now);
    var session = new SessionId(id, id);
    var name = new CandidateName("candidate-" + id);
    var fences = List.of("fence");
    Operation campaign =
        new Operation.Campaign(
            ELECTION, name, 0, Revocation.ON_SUSPICION, fences, "", Bytes.EMPTY, false, 0, true);
    deliver(node, new StoreEvent.LockChanged(OptionalLong.of(id), Optional.empty(), true));
    send(node, new ClientMessage.Hello(WireFormat.VERSION, Optional.empty()));
    send(node, new ClientMessage.Open(session, 1, 60_000, "warm-up"));
    send(node, new ClientMessage.Request(session, 1, 0, campaign));
    return node;
  }

  private void send(RecordCoordinator node, ClientMessage message) {
    deliver(node, new StoreEvent.Received(1, message));
  }

  /** The leader's lock is held only at time 0. */
  private void deliver(RecordCoordinator node, StoreEvent event) {
    for (StoreAction action : node.on(event, now)) {
      if (action instanceof StoreAction.Identify it) {
        deliver(node, new StoreEvent.Identified(it.call(), "warm-up"));
      } else if (action instanceof StoreAction.Read it) {
        deliver(node, new StoreEvent.Read(it.call(), stored, Optional.empty()));
      } else if (action instanceof StoreAction.CompareAndSet it) {
        stored = Optional.of(it.next());
        deliver(node, new StoreEvent.WasSet(it.call(), true));
      } else if (action instanceof StoreAction.ProbeLocks it) {
        var probe = new LivenessLocks.Probe("", now.nanos() == 0 ? Set.of(1L) : Set.of());
        deliver(node, new StoreEvent.LocksProbed(it.call(), Optional.of(probe)));
      }
    }
  }
}
