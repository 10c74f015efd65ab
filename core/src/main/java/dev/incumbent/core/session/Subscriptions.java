package dev.incumbent.core.session;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Manages observations. Each is subscribed at the leader node, or at any node while no leader is
 * known, and moves when the leader changes.
 *
 * <p>Guarantees (I13): an observer receives events in order and without gaps, or a resync. Its
 * position never decreases: nothing at or before the last delivered position is delivered again. An
 * election is observed under each {@linkplain ElectionName#forms form} of its name, and reported
 * under the first that exists. Not thread-safe.
 *
 * <pre>
 * isSubscribed  event                                     action
 * false         a stream is up                            Observe after the last position
 * true          new main node                             Unobserve here, Observe there
 * true          the stream is lost                        move to another node, or report the disconnect
 * true          first Resync, or one at a newer position  deliver it once it is complete
 * true          Resync at the last position               drop it: nothing happened
 * true          Resync at an older position               drop it
 * true          Events                                    deliver those after the last position
 * any           the observer's queue overflowed           Observe again, and deliver the Resync
 * </pre>
 */
final class Subscriptions {
  private static final class Subscription {
    final long observation;
    final List<ElectionName> elections;

    /**
     * Elections to hide: their names are other Unicode forms of an observed election that exists.
     */
    final TreeSet<ElectionName> hidden = new TreeSet<>();

    /**
     * Identifies its {@code Observe} at the node; valid while it is subscribed. Each move takes a
     * new one, so that late messages from the previous node match nothing.
     */
    long id;

    /**
     * The stream on which its {@code Observe} was sent. Empty while no stream is up, and from a
     * rejection until the retry.
     */
    Optional<NodeLink> at = Optional.empty();

    /**
     * The position of the last resync or event delivered; empty before the first. It survives
     * moves, so that a node that lags cannot take the observer back.
     */
    Optional<ElectionEvent.Position> position = Optional.empty();

    /**
     * What the observer was last told: true from a complete {@code Resync} until a rejection, or
     * until no stream is left to move to.
     */
    boolean connected;

    /**
     * Whether the observer's queue has overflowed since the last resync was delivered. It has lost
     * events up to {@link #position}, so it needs a resync even at that same position.
     */
    boolean mustResync;

    /**
     * Whether a complete {@code Resync} has arrived for the current {@link #id}. Events before that
     * are dropped, because they might follow a gap.
     */
    boolean hasResynced;

    /**
     * Whether a rejection was logged since the last complete {@code Resync}, so that retries log no
     * more.
     */
    boolean hasWarned;

    /** The views of a {@code Resync} whose last message has not arrived yet. */
    List<ElectionView> partialViews = new ArrayList<>();

    Subscription(long observation, List<ElectionName> elections) {
      this.observation = observation;
      this.elections = elections;
    }

    boolean isSubscribed() {
      return at.isPresent();
    }

    List<ElectionName> forms() {
      return elections.stream().flatMap(name -> name.forms().stream()).distinct().toList();
    }

    /** Returns the views that the observer asked for. Later events are filtered in the same way. */
    List<ElectionView> meant(List<ElectionView> all) {
      hidden.clear();
      elections.stream()
          .map(ElectionName::forms)
          .filter(forms -> forms.size() > 1)
          .flatMap(forms -> forms.stream().filter(it -> isIn(all, it)).skip(1))
          .filter(it -> !elections.contains(it))
          .forEach(hidden::add);
      return hidden.isEmpty()
          ? all
          : all.stream().filter(it -> !hidden.contains(it.election())).toList();
    }

    private static boolean isIn(List<ElectionView> views, ElectionName name) {
      return views.stream().anyMatch(it -> it.election().equals(name));
    }
  }

  private final ClientStep step;
  private final NodeLinks links;
  private final RequestIds ids;

  /** Every open observation, by the host's number for it. */
  private final TreeMap<Long, Subscription> byObservation = new TreeMap<>();

  /** Those that are subscribed, by the id that the node's messages carry. */
  private final TreeMap<Long, Subscription> byId = new TreeMap<>();

  Subscriptions(ClientStep step, NodeLinks links, RequestIds ids) {
    this.step = step;
    this.links = links;
    this.ids = ids;
  }

  void observe(ClientEvent.Observe event) {
    Subscription subscription = new Subscription(event.observation(), event.elections());
    byObservation.put(event.observation(), subscription);
    move(subscription);
  }

  void unobserve(long observation) {
    Subscription subscription = byObservation.remove(observation);
    if (subscription != null) {
      leave(subscription);
    }
  }

  void overflowed(long observation) {
    Subscription subscription = byObservation.get(observation);
    if (subscription != null) {
      subscription.mustResync = true;
      leave(subscription);
      move(subscription);
    }
  }

  /** Moves subscriptions to the right node. Called when a stream opens or the leader changes. */
  void pump() {
    byObservation.values().forEach(this::move);
  }

  void down(NodeLink link) {
    for (Subscription subscription : byObservation.values()) {
      if (subscription.at.filter(at -> at == link).isPresent()) {
        byId.remove(subscription.id);
        subscription.at = Optional.empty();
      }
    }
    pump();
    byObservation.values().stream()
        .filter(s -> !s.isSubscribed())
        .forEach(s -> reportConnected(s, false));
  }

  void resync(ServerMessage.Resync message) {
    Subscription subscription = byId.get(message.id());
    if (subscription == null) {
      return;
    }
    subscription.partialViews.addAll(message.views());
    if (!message.last()) {
      return;
    }
    List<ElectionView> views = subscription.meant(subscription.partialViews);
    subscription.partialViews = new ArrayList<>();
    subscription.hasResynced = true;
    subscription.hasWarned = false;
    reportConnected(subscription, true);
    int newer = subscription.position.map(p -> message.at().compareTo(p)).orElse(1);
    if (newer > 0 || (newer == 0 && subscription.mustResync)) {
      subscription.position = Optional.of(message.at());
      subscription.mustResync = false;
      step.act(new ClientAction.Resync(subscription.observation, message.at(), views));
    }
  }

  void happened(ServerMessage.Events message) {
    Subscription subscription = byId.get(message.id());
    if (subscription == null || !subscription.hasResynced || subscription.position.isEmpty()) {
      return;
    }
    ElectionEvent.Position last = subscription.position.get();
    List<ElectionEvent> events =
        message.events().stream()
            .filter(e -> e.position().compareTo(last) > 0)
            .filter(e -> !subscription.hidden.contains(e.election()))
            .toList();
    if (events.isEmpty()) {
      return;
    }
    subscription.position = Optional.of(events.getLast().position());
    step.act(new ClientAction.ObservedEvents(subscription.observation, events));
  }

  /** Retries a rejected subscription after a delay, at whichever node then leads. */
  void failed(ServerMessage.ReadFailed message) {
    Subscription subscription = byId.remove(message.id());
    if (subscription == null) {
      return;
    }
    if (!subscription.hasWarned) {
      subscription.hasWarned = true;
      step.warn("the observation was rejected: " + message.failure().message());
    }
    subscription.at = Optional.empty();
    reportConnected(subscription, false);
    step.timers()
        .setUnlessEarlier(ids.retryTimer(), step.nanos() + RequestIds.RETRY_NANOS, this::pump);
  }

  private void move(Subscription subscription) {
    Optional<NodeLink> target = links.main();
    if (target.isEmpty() && !subscription.isSubscribed()) {
      target = links.mainOrAnyUp();
    }
    if (target.isEmpty() || target.equals(subscription.at)) {
      return;
    }
    leave(subscription);
    subscription.id = ids.next();
    subscription.at = target;
    subscription.hasResynced = false;
    subscription.partialViews = new ArrayList<>();
    byId.put(subscription.id, subscription);
    step.send(
        target.get(),
        new ClientMessage.Observe(subscription.id, subscription.forms(), subscription.position));
  }

  private void leave(Subscription subscription) {
    byId.remove(subscription.id);
    subscription
        .at
        .filter(NodeLink::isUp)
        .ifPresent(at -> step.send(at, new ClientMessage.Unobserve(subscription.id)));
    subscription.at = Optional.empty();
  }

  void checkInvariants() {
    for (Subscription it : byObservation.values()) {
      check(it.isSubscribed() == byId.containsKey(it.id), "only a subscription gets messages");
      check(it.at.map(NodeLink::isUp).orElse(!it.connected), "no observer relies on a lost stream");
    }
  }

  private void reportConnected(Subscription subscription, boolean connected) {
    if (subscription.connected != connected) {
      subscription.connected = connected;
      step.act(new ClientAction.ObserverConnected(subscription.observation, connected));
    }
  }
}
