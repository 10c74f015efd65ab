package dev.incumbent.client;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.error.Failure;
import dev.incumbent.error.RejectedException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The client's observers by number, limited to {@value #MAX_OBSERVATIONS}.
 *
 * <p>Threading: any thread may call {@link #add}. Only the protocol thread calls the other methods.
 */
final class ClientObservers {
  private static final int MAX_OBSERVATIONS = 1_000;
  private static final int MAX_ELECTIONS = 1_000;

  private final ConcurrentSkipListMap<Long, ObserverThread> byId = new ConcurrentSkipListMap<>();
  private final AtomicLong last = new AtomicLong();
  private final Consumer<ClientEvent> tell;
  private final SlowCallbacks slow;

  ClientObservers(Consumer<ClientEvent> tell, SlowCallbacks slow) {
    this.tell = tell;
    this.slow = slow;
  }

  /**
   * Starts an observation.
   *
   * @throws RejectedException if there are too many observations or elections
   */
  ObserverThread add(List<ElectionName> elections, ElectionObserver observer) {
    if (elections.size() > MAX_ELECTIONS || byId.size() >= MAX_OBSERVATIONS) {
      throw new RejectedException(
          Failure.rejected(
              "observation",
              "number " + (byId.size() + 1) + ", of " + elections.size() + " elections",
              "up to "
                  + MAX_OBSERVATIONS
                  + " observations, each of up to "
                  + MAX_ELECTIONS
                  + " elections or of all elections"));
    }
    long id = last.incrementAndGet();
    ObserverThread thread = new ObserverThread(id, observer, this::overflowed, this::ended, slow);
    byId.put(id, thread);
    thread.start();
    tell.accept(new ClientEvent.Observe(id, elections));
    return thread;
  }

  void resync(ClientAction.Resync action) {
    with(action.observation(), it -> it.resync(action.at(), action.views()));
  }

  void observedEvents(ClientAction.ObservedEvents action) {
    with(action.observation(), it -> it.told(action.events()));
  }

  void connected(ClientAction.ObserverConnected action) {
    with(action.observation(), it -> it.connected(action.connected()));
  }

  /** Tells every observer that its view is no longer current. */
  void disconnect() {
    byId.values().forEach(it -> it.connected(false));
  }

  /** Stops all notifications, because the client is closed. */
  void close() {
    byId.values().forEach(ObserverThread::stop);
    byId.clear();
  }

  private void with(long observation, Consumer<ObserverThread> action) {
    Optional.ofNullable(byId.get(observation)).ifPresent(action);
  }

  private void overflowed(long id) {
    tell.accept(new ClientEvent.ObserverOverflowed(id));
  }

  private void ended(long id) {
    byId.remove(id);
    tell.accept(new ClientEvent.Unobserve(id));
  }
}
