package dev.incumbent.core.records;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.call.PageCollector;
import dev.incumbent.core.records.call.StoreCallTable;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.sync.RecordSync;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.error.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Serves observations by polling the records of their elections.
 *
 * <p>Guarantees (I13): an election's events are delivered in order and without gaps, as long as the
 * record still contains everything since the last read and has not been rolled back. Otherwise the
 * observer gets a resync. Positions are local to this process, so an observation that moves to
 * another process starts with a resync.
 */
final class StoreObservers {
  private static final int MAX_SUBSCRIPTIONS = 1_000;
  private static final int PAGE = 1_000;

  /** The maximum number of elections that an observation of all elections follows. */
  private static final int MAX_FOLLOWED = 10_000;

  private static final long LIST_NANOS = 1_000_000_000;

  private record Key(long connection, long id) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int byConnection = Long.compare(connection, other.connection);
      return byConnection != 0 ? byConnection : Long.compare(id, other.id);
    }
  }

  /** The index and marker of the last write of a record that was delivered to an observation. */
  private record Place(long index, Optional<RecordState.Mark> mark) {
    static final Place BEFORE_ALL = new Place(0, Optional.empty());

    static Place of(RecordState state) {
      return new Place(state.index(), state.lastMark());
    }

    /** Whether the record descends from that write, as far as its markers show. */
    boolean isIn(RecordState state) {
      return mark.isEmpty() || state.has(mark.get()).equals(Optional.of(true));
    }
  }

  /** One observation, with its position in each election. */
  private static final class Subscription {
    final Key key;
    final boolean ofAll;

    /** The elections whose first read is still missing. The first resync waits for them all. */
    final TreeSet<ElectionName> awaited;

    /**
     * For each other election, the last write that the observer has, or gets with the first resync.
     */
    final TreeMap<ElectionName, Place> delivered = new TreeMap<>();

    /** Whether the first resync has been sent. Events are delivered only after it. */
    boolean live;

    Subscription(Key key, List<ElectionName> elections) {
      this.key = key;
      this.ofAll = elections.isEmpty();
      this.awaited = new TreeSet<>(elections);
    }

    boolean follows(ElectionName name) {
      return awaited.contains(name) || delivered.containsKey(name);
    }
  }

  private final RecordStep step;
  private final StoreCallTable calls;

  /** Set once, directly after construction, because the syncs and this class call each other. */
  private Optional<RecordSyncs> syncs = Optional.empty();

  /** The running observations. The record of each election that one follows is polled. */
  private final TreeMap<Key, Subscription> subscriptions = new TreeMap<>();

  /** Whether the names of all elections are being listed, which can take several calls. */
  private boolean isListing;

  /** When to list them next. Empty unless an observation is of all elections. */
  private OptionalLong listAtNanos = OptionalLong.empty();

  /** The position of the last event or resync that was sent to any observer. It only grows. */
  private long position;

  StoreObservers(RecordStep step, StoreCallTable calls) {
    this.step = step;
    this.calls = calls;
  }

  void follow(RecordSyncs followed) {
    syncs = Optional.of(followed);
  }

  void observe(long connection, ClientMessage.Observe message) {
    Key key = new Key(connection, message.id());
    if (subscriptions.size() >= MAX_SUBSCRIPTIONS) {
      Failure failure =
          Failure.rejected(
              "number of subscriptions",
              Integer.toString(subscriptions.size() + 1),
              "up to " + MAX_SUBSCRIPTIONS);
      step.send(connection, new ServerMessage.ReadFailed(message.id(), failure));
      return;
    }
    Subscription subscription = new Subscription(key, message.elections());
    subscriptions.put(key, subscription);
    subscription.awaited.forEach(this::beginToFollow);
    if (subscription.ofAll) {
      listAtNanos = OptionalLong.of(step.nanos());
    }
  }

  void unobserve(long connection, long id) {
    subscriptions.remove(new Key(connection, id));
    unfollow();
  }

  void disconnected(long connection) {
    subscriptions.keySet().removeIf(key -> key.connection() == connection);
    unfollow();
  }

  private void beginToFollow(ElectionName name) {
    RecordSync sync = syncs.orElseThrow().at(name);
    sync.observe(true);
    sync.want();
  }

  private void unfollow() {
    for (RecordSync sync : syncs.orElseThrow().all()) {
      sync.observe(subscriptions.values().stream().anyMatch(it -> it.follows(sync.name())));
    }
    if (subscriptions.values().stream().noneMatch(it -> it.ofAll)) {
      listAtNanos = OptionalLong.empty();
    }
  }

  OptionalLong wakeAt() {
    return isListing ? OptionalLong.empty() : listAtNanos;
  }

  /** Lists the elections periodically, to find new ones for observations of all elections. */
  void settle() {
    if (isListing || listAtNanos.isEmpty() || listAtNanos.getAsLong() - step.nanos() > 0) {
      return;
    }
    isListing = true;
    list(new ArrayList<>());
  }

  private void list(List<ElectionName> before) {
    String after = before.isEmpty() ? "" : before.getLast().value();
    var sink =
        new StoreCallTable.Listing() {
          @Override
          public void listed(List<ElectionName> names) {
            List<ElectionName> all = new ArrayList<>(before);
            all.addAll(names);
            if (names.size() < PAGE || all.size() >= MAX_FOLLOWED) {
              listedAll(all);
            } else {
              list(all);
            }
          }

          @Override
          public void failed(Failure failure) {
            listAgain();
          }
        };
    new PageCollector(calls, "", PAGE, true, sink).collect(after);
  }

  private void listAgain() {
    isListing = false;
    if (subscriptions.values().stream().anyMatch(it -> it.ofAll)) {
      listAtNanos = OptionalLong.of(step.nanos() + Math.max(LIST_NANOS, step.pollNanos()));
    }
  }

  private void listedAll(List<ElectionName> names) {
    listAgain();
    for (Subscription one : subscriptions.values()) {
      if (one.ofAll) {
        for (ElectionName name : names) {
          // Each key that was ever held would be polled from then on.
          if (!one.follows(name) && !LockNames.isWide(name)) {
            follow(one, name);
          }
        }
        resyncIfComplete(one);
      }
    }
  }

  private void follow(Subscription one, ElectionName name) {
    if (one.live) {
      // A new election: deliver all its events if the record still has them, else a resync.
      one.delivered.put(name, Place.BEFORE_ALL);
    } else {
      one.awaited.add(name);
    }
    beginToFollow(name);
  }

  /** Delivers the changes in an accepted record to its observers. */
  void accepted(RecordSync sync) {
    for (Subscription one : subscriptions.values()) {
      if (one.awaited.remove(sync.name())) {
        one.delivered.put(sync.name(), Place.of(sync.state().orElseThrow()));
        resyncIfComplete(one);
      } else if (one.delivered.containsKey(sync.name()) && one.live) {
        deliver(one, sync.state().orElseThrow());
      }
    }
  }

  private void deliver(Subscription one, RecordState state) {
    Place before = one.delivered.getOrDefault(state.name(), Place.BEFORE_ALL);
    Place now = Place.of(state);
    if (before.equals(now)) {
      return;
    }
    Optional<List<ElectionEvent>> events =
        before.isIn(state) ? state.eventsAfter(before.index()) : Optional.empty();
    one.delivered.put(state.name(), now);
    if (events.isEmpty()) {
      resync(one);
    } else if (!events.get().isEmpty()) {
      List<ElectionEvent> placed = events.get().stream().map(this::placed).toList();
      step.send(one.key.connection(), new ServerMessage.Events(one.key.id(), placed));
    }
  }

  private ElectionEvent placed(ElectionEvent event) {
    return new ElectionEvent(
        next(),
        event.election(),
        event.kind(),
        event.candidate(),
        event.session(),
        event.token(),
        event.grant(),
        event.reason(),
        event.metadata());
  }

  private void resyncIfComplete(Subscription one) {
    boolean known = !one.ofAll || !isListing;
    if (!one.live && known && one.awaited.isEmpty()) {
      one.live = true;
      resync(one);
    }
  }

  private void resync(Subscription one) {
    List<ElectionView> views = new ArrayList<>();
    for (ElectionName name : one.delivered.keySet()) {
      syncs
          .orElseThrow()
          .find(name)
          .flatMap(RecordSync::state)
          .ifPresent(state -> {
            one.delivered.put(name, Place.of(state));
            state.view().ifPresent(views::add);
          });
    }
    step.send(one.key.connection(), new ServerMessage.Resync(one.key.id(), next(), views, true));
  }

  private ElectionEvent.Position next() {
    position++;
    return new ElectionEvent.Position(position, 0);
  }

  void checkInvariants() {
    for (Subscription one : subscriptions.values()) {
      check(!one.live || one.awaited.isEmpty(), "the first resync includes every election");
      check(!one.ofAll || isListing || listAtNanos.isPresent(), "new elections will be found");
    }
  }
}
