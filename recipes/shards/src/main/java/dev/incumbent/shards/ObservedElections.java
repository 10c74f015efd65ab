package dev.incumbent.shards;

import dev.incumbent.election.Observation;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A changing set of observed elections. On a store, observing an election makes the client time its
 * holder's lease, so a later campaign does not have to watch it for another TTL.
 *
 * <p>Threads: for the member's loop.
 *
 * <p>A member observes up to 1,000 shards that it would inherit. On a store that bills requests it
 * observes none, and reads the slots only once per TTL / 5 and when one changes.
 */
final class ObservedElections {
  private final ShardHost host;
  private final Runnable changed;
  private List<String> names = List.of();
  private @Nullable Observation observation;

  /**
   * @param changed called on any thread when one of the elections has changed
   */
  ObservedElections(ShardHost host, Runnable changed) {
    this.host = host;
    this.changed = changed;
  }

  /** Observes the first {@link ShardRoster#PAGE} of these, and no others. */
  void follow(Stream<String> elections) {
    List<String> wanted = elections.limit(ShardRoster.PAGE).toList();
    if (!wanted.equals(names)) {
      // The earlier one is closed last, so that the timing of the remaining leases continues.
      Observation earlier = observation;
      observation = wanted.isEmpty() ? null : host.observe(wanted, changed);
      names = wanted;
      if (earlier != null) {
        earlier.close();
      }
    }
  }

  void close() {
    follow(Stream.empty());
  }
}
