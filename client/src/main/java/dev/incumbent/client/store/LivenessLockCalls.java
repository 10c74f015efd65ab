package dev.incumbent.client.store;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.LivenessLocks;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/** Translates between a store's {@link LivenessLocks} and the events of the client's node. */
final class LivenessLockCalls implements LivenessLocks.Owner {
  private static final Logger LOG = System.getLogger("dev.incumbent.client.store");
  private static final String NO_LOCKS =
      "the coordinator cannot detect a crash. If your fence is in PostgreSQL, MySQL or MariaDB, that"
          + " database can: set incumbent.detect-crashes=true, or call Incumbent.detectCrashesIn";

  private final Consumer<StoreEvent> node;
  private final boolean borrowed;

  LivenessLockCalls(Consumer<StoreEvent> node, boolean borrowed) {
    this.borrowed = borrowed;
    this.node = node;
  }

  static void start(LeaseStore store, Consumer<StoreEvent> node) {
    LivenessLockCalls owner = new LivenessLockCalls(node, false);
    store
        .livenessLocks()
        .ifPresentOrElse(locks -> locks.onOwnLock(owner), () -> owner.unavailable(NO_LOCKS));
  }

  /** Requests this client's lock if the message is a campaign that will advertise it. */
  static void requestFor(ClientMessage message, LeaseStore store) {
    if (message instanceof ClientMessage.Request request
        && request.operation() instanceof Operation.Campaign campaign
        && campaign.fastFailover()) {
      store.livenessLocks().ifPresent(LivenessLocks::requestOwnLock);
    }
  }

  /** Blocks. A failed probe is not an outage, because elections fall back to their leases. */
  static StoreEvent probe(LeaseStore store, StoreAction.ProbeLocks action) {
    try {
      return new StoreEvent.LocksProbed(
          action.call(), store.livenessLocks().map(it -> it.probe(Set.copyOf(action.keys()))));
    } catch (IncumbentException e) {
      LOG.log(Level.DEBUG, () -> "cannot probe the liveness locks: " + e.getMessage());
      return new StoreEvent.LocksProbed(action.call(), Optional.empty());
    }
  }

  @Override
  public void acquired(long key) {
    node.accept(new StoreEvent.LockChanged(OptionalLong.of(key), Optional.empty(), borrowed));
  }

  @Override
  public void lost() {
    node.accept(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.empty(), borrowed));
  }

  @Override
  public void unavailable(String reason) {
    node.accept(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.of(reason), borrowed));
  }
}
