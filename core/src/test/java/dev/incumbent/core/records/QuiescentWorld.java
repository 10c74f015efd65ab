package dev.incumbent.core.records;

import static dev.incumbent.core.records.StoreWorld.ELECTION;
import static dev.incumbent.core.records.StoreWorld.TTL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.machine.RecordEntry;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.session.SessionId;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A store that pushes, and a holder that shares the renewals of two elections. */
abstract class QuiescentWorld {
  static final ElectionName OTHER = new ElectionName("other");
  static final ElectionName SLOT = Heartbeat.name(0);
  static final long RENEWAL_MILLIS = TTL_MILLIS / 5;

  final StoreWorld world = new StoreWorld();
  final StoreClient holder;

  QuiescentWorld() {
    world.saysThatItPushes(100);
    world.servedBy("first");
    holder = sharing("holder");
    join(holder, ELECTION, OTHER);
  }

  final StoreClient open(String name) {
    StoreClient client = world.client(name);
    client.open();
    client.asksAgain();
    return client;
  }

  final StoreClient sharing(String name) {
    StoreClient client = world.client(name);
    client.sharesRenewals();
    client.open();
    client.asksAgain();
    return client;
  }

  final void join(StoreClient client, ElectionName... elections) {
    for (ElectionName election : elections) {
      client.campaignIn(election.value());
      world.run(20);
    }
  }

  /** A client without the setting, which waits in both elections. */
  final StoreClient standby(String name) {
    StoreClient client = open(name);
    join(client, OTHER, ELECTION);
    return client;
  }

  /** Runs until idle records are quiescent, and ends shortly after a renewal. */
  final void idle() {
    world.run(14 * RENEWAL_MILLIS - world.nowMillis() % RENEWAL_MILLIS + 70);
  }

  final void quiesce() {
    idle();
    assertThat(isQuiescent(ELECTION)).isTrue();
  }

  /** Whether the record has the hint, and the next renewal does not write it. */
  final boolean isQuiescent(ElectionName election) {
    long index = record(election).index();
    world.run(RENEWAL_MILLIS);
    return record(election).index() == index && record(election).quiescentHint().isPresent();
  }

  final RecordState record(ElectionName election) {
    return RecordState.decode(election, world.stored(election).orElseThrow().body());
  }

  final Heartbeat heartbeat() {
    return Heartbeat.of(record(SLOT)).orElseThrow();
  }

  final void put(ElectionName slot, Heartbeat heartbeat) {
    long version = world.random().nextLong() >>> 2;
    world.put(slot, Optional.of(new StoredRecord(version, 0, "", heartbeat.encode(slot))));
  }

  /** Writes as an earlier release does, without ending any chain. */
  final void writeAsEarlierRelease(Operation operation) {
    SessionId id = new SessionId(5, world.random().nextLong());
    var writer = new RecordEntry.Writer(id, TTL_MILLIS, "earlier", 0, Map.of());
    List<Command> asked = List.of(new Command.Sequenced(id, 1, 0, operation));
    RecordState after =
        record(ELECTION)
            .apply(new RecordEntry(writer, 1, id.low(), 0, true, List.of(), List.of(), asked))
            .after();
    long version = world.stored().orElseThrow().version() + 1;
    world.put(Optional.of(new StoredRecord(version, after.lastToken(), "holder", after.encode())));
    world.push(new StoreEvent.Changed(ELECTION));
  }

  /** Denies the client's writes of the first heartbeat record, and its reads if asked. */
  static void deny(StoreClient client, boolean reads) {
    Failure failure = Failure.of(FailureCode.UNAVAILABLE, "no access to " + SLOT);
    client
        .wire()
        .rejects(call -> {
          long number = 0;
          if (call instanceof StoreAction.CompareAndSet it && it.election().equals(SLOT)) {
            number = it.call();
          } else if (reads && call instanceof StoreAction.Read it && it.election().equals(SLOT)) {
            number = it.call();
          }
          return number == 0
              ? Optional.empty()
              : Optional.of(new StoreEvent.Failed(number, failure, true, Duration.ZERO));
        });
  }

  /** The time until the condition holds. */
  final long millisUntil(BooleanSupplier condition) {
    long start = world.nowMillis();
    while (!condition.getAsBoolean()) {
      assertThat(world.nowMillis() - start).isLessThan(5 * TTL_MILLIS);
      world.run(1);
    }
    return world.nowMillis() - start;
  }

  final boolean leads(StoreClient client) {
    return record(ELECTION).isLeasedTo(client.session());
  }

  /** The time until the standby leads, by when the holder's lease must have ended. */
  final long takeoverMillis(StoreClient standby) {
    long millis = millisUntil(() -> leads(standby));
    assertThat(holder.hasLease()).as("the holder's lease").isFalse();
    return millis;
  }
}
