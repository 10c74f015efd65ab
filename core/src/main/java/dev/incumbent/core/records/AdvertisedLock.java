package dev.incumbent.core.records;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * The holder's side of fast failover. It advertises this client's liveness lock in a record, but
 * only while the client holds the lock and its candidates there have enabled fast failover.
 */
final class AdvertisedLock {
  static final String HINT = "lock";

  private final RecordStep step;
  private final Set<ElectionName> elections = new TreeSet<>();
  private OptionalLong key = OptionalLong.empty();
  private Optional<String> unreported = Optional.empty();

  AdvertisedLock(RecordStep step) {
    this.step = step;
  }

  /** The lock that the holder of this record advertises, if it may be ended on suspicion. */
  static Optional<Long> of(RecordState state) {
    Optional<String> hint = state.holderHint(HINT);
    if (hint.isEmpty() || !isFenced(state)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Long.parseUnsignedLong(hint.get(), 16));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static boolean isFenced(RecordState state) {
    return state
        .view()
        .flatMap(view -> view.holder())
        .filter(holder -> holder.revocation() == Revocation.ON_SUSPICION)
        .isPresent();
  }

  /** A hint belongs to the session, so all its candidates in the election must have opted in. */
  static boolean isWanted(List<Operation.Campaign> campaigns) {
    boolean all = !campaigns.isEmpty();
    for (Operation.Campaign campaign : campaigns) {
      all &= campaign.fastFailover();
    }
    return all;
  }

  /** An election needs the lock from its campaign until its release has been written. */
  void follow(List<RecordSync> changed) {
    for (RecordSync sync : changed) {
      if (sync.part().filter(it -> isWanted(it.campaigns())).isPresent()) {
        elections.add(sync.name());
      } else if (!sync.binds() && sync.part().filter(Participation::awaitsRequest).isEmpty()) {
        elections.remove(sync.name());
      }
    }
  }

  boolean isNeeded() {
    return !elections.isEmpty();
  }

  void changed(StoreEvent.LockChanged event) {
    key = event.key();
    unreported = event.unavailable();
  }

  /** The hint for a write on behalf of these campaigns. Warns once if there will never be one. */
  Optional<String> hint(List<Operation.Campaign> campaigns) {
    if (!isWanted(campaigns)) {
      return Optional.empty();
    }
    unreported.ifPresent(
        reason ->
            step.warn(
                "Fast failover is not available: "
                    + reason
                    + ". If this process crashes, it is replaced when its lease ends."));
    unreported = Optional.empty();
    return key.stream().mapToObj(Long::toHexString).findFirst();
  }
}
