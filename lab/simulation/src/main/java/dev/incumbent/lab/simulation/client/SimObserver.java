package dev.incumbent.lab.simulation.client;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.lab.simulation.SimWorld;
import java.util.List;

/** One process' observer of all elections. */
public final class SimObserver {
  private final SimWorld world;
  private final SimClient client;
  private long last;

  SimObserver(SimWorld world, SimClient client) {
    this.world = world;
    this.client = client;
  }

  void begin() {
    client.tell(new ClientEvent.Observe(++last, List.of()));
  }

  /** Observes no more, and begins anew. */
  public void again() {
    client.tell(new ClientEvent.Unobserve(last));
    begin();
  }

  /** It falls behind by more than a queue holds. */
  public void overflows() {
    client.tell(new ClientEvent.ObserverOverflowed(last));
  }

  void resync(ClientAction.Resync action) {
    world.judge.observers().resync(client.toString(), action.at());
  }

  void observedEvents(ClientAction.ObservedEvents action) {
    for (ElectionEvent event : action.events()) {
      world.judge.observers().told(client.toString(), event);
    }
  }
}
