package dev.incumbent.core.session;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.time.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The context that all roles share during one event: the time, the timers, and the actions so far.
 */
final class ClientStep {
  private final ClientSettings settings;
  private final RandomSource random;
  private final ClientTimers timers = new ClientTimers();

  /**
   * The clocks as the host read them for the current event, or between events for the last one.
   * Time does not pass within a step, so all of its decisions agree.
   */
  private ClockReading now;

  /** What the current step has decided so far, in the order for the host. Empty between steps. */
  private List<ClientAction> actions = new ArrayList<>();

  /** Why no candidate may campaign; empty if they may. See {@link ClientEvent.Suspended}. */
  Optional<String> suspension = Optional.empty();

  ClientStep(ClientSettings settings, RandomSource random, ClockReading now) {
    this.settings = settings;
    this.random = random;
    this.now = now;
  }

  void begin(ClockReading reading) {
    now = reading;
  }

  List<ClientAction> take() {
    List<ClientAction> taken = actions;
    actions = new ArrayList<>();
    return taken;
  }

  ClientSettings settings() {
    return settings;
  }

  RandomSource random() {
    return random;
  }

  ClientTimers timers() {
    return timers;
  }

  ClockReading now() {
    return now;
  }

  long nanos() {
    return now.nanos();
  }

  void act(ClientAction action) {
    actions.add(action);
  }

  void warn(String message) {
    act(new ClientAction.Log(ClientAction.Log.Kind.WARNING, message));
  }

  void send(NodeLink link, ClientMessage message) {
    act(new ClientAction.Send(link.connection(), message));
  }

  void after(ClientTimers.Key key, long delayNanos, Runnable action) {
    timers.set(key, nanos() + delayNanos, action);
  }
}
