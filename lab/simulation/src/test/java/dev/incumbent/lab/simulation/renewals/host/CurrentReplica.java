package dev.incumbent.lab.simulation.renewals.host;

import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.lab.simulation.renewals.port.Row;
import dev.incumbent.lab.simulation.renewals.port.Surroundings;
import dev.incumbent.store.Sighting;
import java.util.Optional;

/**
 * Adds what 0.10.0 lacks: shared renewals, and notifications that carry the record. It also runs
 * with 0.11.0, so it may use only what that release has.
 */
public final class CurrentReplica extends ReleasedReplica {
  public CurrentReplica(Settings settings, Surroundings surroundings) {
    super(settings, surroundings);
    node.useWatches(settings.watches());
    if (settings.sharesRenewals()) {
      node.shareRenewals();
    }
  }

  @Override
  public void onCarried(String election, Row row, String server) {
    Sighting carried = new Sighting(Optional.of(stored(row)), Optional.of(server));
    toNode(new StoreEvent.Changed(new ElectionName(election), Optional.of(carried)));
  }

  @Override
  public void onSubscribed() {
    toNode(new StoreEvent.Resubscribed());
  }

  @Override
  void perform(StoreAction action) {
    if (action instanceof StoreAction.Watch it) {
      surroundings.watch(it.election().value(), it.on());
    } else {
      super.perform(action);
    }
  }
}
