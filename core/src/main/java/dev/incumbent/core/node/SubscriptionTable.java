package dev.incumbent.core.node;

import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/** Holds all subscriptions at this node, and routes events to them. */
final class SubscriptionTable {
  private static final long NOTHING_SEEN = 0;

  private final HostState state;
  private final HostPorts ports;
  private final HostActionList actions;
  private final ClientStreamTable streams;
  private final TreeMap<StreamKey, Subscription> subscriptions = new TreeMap<>();
  private final TreeMap<ElectionName, TreeSet<Subscription>> byElection = new TreeMap<>();
  private final TreeSet<Subscription> ofAll = new TreeSet<>();

  /** The subscriptions that need a resync, or are in the middle of one. */
  private final TreeSet<Subscription> notLive = new TreeSet<>();

  SubscriptionTable(
      HostState state, HostPorts ports, HostActionList actions, ClientStreamTable streams) {
    this.state = state;
    this.ports = ports;
    this.actions = actions;
    this.streams = streams;
  }

  void observe(long stream, ClientMessage.Observe observe) {
    StreamKey key = new StreamKey(stream, observe.id());
    int most = state.config().limits().maxSubscriptions();
    int have = ofStream(stream).size();
    if (have >= most) {
      refuse(key, Failure.rejected("number of subscriptions", "" + (have + 1), "up to " + most));
      return;
    }
    if (subscriptions.containsKey(key)) {
      refuse(
          key,
          Failure.rejected(
              "subscription number", Long.toString(key.id()), "a number that is not in use"));
      return;
    }
    long after = observe.after().map(ElectionEvent.Position::index).orElse(NOTHING_SEEN);
    Subscription subscription = new Subscription(key, observe.elections(), after);
    subscriptions.put(key, subscription);
    notLive.add(subscription);
    if (subscription.elections().isEmpty()) {
      ofAll.add(subscription);
    }
    for (ElectionName election : subscription.elections()) {
      byElection.computeIfAbsent(election, _ -> new TreeSet<>()).add(subscription);
    }
  }

  private void refuse(StreamKey key, Failure failure) {
    actions.send(key.stream(), new ServerMessage.ReadFailed(key.id(), failure));
  }

  void unobserve(long stream, long id) {
    remove(new StreamKey(stream, id));
  }

  void streamGone(long stream) {
    ofStream(stream).forEach(this::remove);
  }

  private List<StreamKey> ofStream(long stream) {
    return List.copyOf(
        subscriptions
            .subMap(StreamKey.firstOf(stream), true, StreamKey.lastOf(stream), true)
            .keySet());
  }

  private void remove(StreamKey key) {
    Subscription subscription = subscriptions.remove(key);
    if (subscription == null) {
      return;
    }
    notLive.remove(subscription);
    ofAll.remove(subscription);
    for (ElectionName election : subscription.elections()) {
      TreeSet<Subscription> ofElection = byElection.getOrDefault(election, new TreeSet<>());
      ofElection.remove(subscription);
      if (ofElection.isEmpty()) {
        byElection.remove(election);
      }
    }
  }

  /** Routes the events of an entry that has just been applied. */
  void applied(List<ElectionEvent> events) {
    if (events.isEmpty() || subscriptions.isEmpty()) {
      return;
    }
    TreeMap<Subscription, List<ElectionEvent>> concerned = new TreeMap<>();
    for (ElectionEvent event : events) {
      for (Subscription one : ofAll) {
        concerned.computeIfAbsent(one, _ -> new ArrayList<>()).add(event);
      }
      for (Subscription one : byElection.getOrDefault(event.election(), new TreeSet<>())) {
        concerned.computeIfAbsent(one, _ -> new ArrayList<>()).add(event);
      }
    }
    concerned.forEach((subscription, some) -> {
      subscription.events(some, isFlowing(subscription), actions);
      noteIfNotLive(subscription);
    });
  }

  /** Resyncs all subscriptions, because an installed snapshot has skipped events. */
  void installed() {
    for (Subscription subscription : subscriptions.values()) {
      subscription.gap();
      noteIfNotLive(subscription);
    }
  }

  private void noteIfNotLive(Subscription subscription) {
    if (!subscription.isLive() && notLive.add(subscription)) {
      ports.counters().add("observers.resyncs", 1);
    }
  }

  /** Sends one resync chunk to each subscription that needs one and is not congested. */
  void settle() {
    if (notLive.isEmpty()) {
      return;
    }
    for (Subscription subscription : List.copyOf(notLive)) {
      if (isFlowing(subscription) && subscription.hasWork(state.state())) {
        subscription.step(state.state(), actions);
      }
      if (subscription.isLive()) {
        notLive.remove(subscription);
      }
    }
  }

  private boolean isFlowing(Subscription subscription) {
    return streams
        .find(subscription.key().stream())
        .filter(stream -> !stream.congested())
        .isPresent();
  }

  /** The current time if a chunk can be sent, else empty. */
  OptionalLong next() {
    for (Subscription one : notLive) {
      if (isFlowing(one) && one.hasWork(state.state())) {
        return OptionalLong.of(state.now());
      }
    }
    return OptionalLong.empty();
  }
}
