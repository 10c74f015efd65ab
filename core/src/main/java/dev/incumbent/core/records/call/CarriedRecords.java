package dev.incumbent.core.records.call;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.Sighting;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides which records are watched, so that their notifications carry them, and whether such a
 * record may replace a read. The caller also checks that it directly follows the known record, and
 * that no call for it is running or due.
 *
 * <pre>
 * state       event                                       next        action
 * !isWatched  read, and there is room                     isWatched   start the watch
 * isWatched   read                                        isWatched   note when it was sent
 * isWatched   carried: same server, read under a TTL ago  isWatched   it may replace the read
 * any         carried: otherwise                          unchanged   the caller reads
 * isWatched   no longer followed, or held by this client  !isWatched  end the watch
 * </pre>
 *
 * <p>A carried record can be arbitrarily late, so it never counts as a fresh read. Timers start at
 * its arrival, and a conditional write still decides every takeover (S-2). The read once per TTL
 * shows a change of server.
 */
public final class CarriedRecords {
  /**
   * Further elections are notified by name, and read. The etcd adapter runs up to 90 watches, so
   * this leaves some for heartbeat records.
   */
  static final int MAX_ELECTIONS = 80;

  private final RecordStep step;
  private final ServerChanges servers;

  /** When the last read of each watched record was sent. */
  private final TreeMap<ElectionName, Long> readNanos = new TreeMap<>();

  /** The watched records that count towards {@link #MAX_ELECTIONS}: all but heartbeat slots. */
  private final TreeSet<ElectionName> elections = new TreeSet<>();

  /**
   * When a watched record last arrived, which shows that the store is reachable. Empty after a
   * failed call.
   */
  private OptionalLong usedNanos = OptionalLong.empty();

  CarriedRecords(RecordStep step, ServerChanges servers) {
    this.step = step;
    this.servers = servers;
  }

  /** Watches an election's record from this read on, if there is room. */
  public void electionWasRead(ElectionName name, long sentNanos) {
    if (step.usesWatches && (elections.size() < MAX_ELECTIONS || elections.contains(name))) {
      elections.add(name);
      wasRead(name, sentNanos);
    }
  }

  /** Watches a record from this read on. It does not count towards the limit. */
  public void wasRead(ElectionName name, long sentNanos) {
    if (step.usesWatches) {
      used(); // Or each read that a carried record does not replace would also cost a ping.
      if (readNanos.put(name, sentNanos) == null) {
        step.act(new StoreAction.Watch(name, true));
      }
    }
  }

  public void stop(ElectionName name) {
    if (readNanos.remove(name) != null) {
      elections.remove(name);
      step.act(new StoreAction.Watch(name, false));
    }
  }

  private boolean isWatched(ElectionName name) {
    return readNanos.containsKey(name);
  }

  /** Whether the carried record may replace a read. {@code server} replied to the last one. */
  public boolean admits(
      ElectionName name, Sighting carried, Optional<String> server, long ttlNanos) {
    return isWatched(name)
        && step.nanos() - readNanos.getOrDefault(name, 0L) < ttlNanos
        && carried.stored().isPresent()
        && carried.server().equals(server)
        && servers.isSteady(server);
  }

  /** Records that a watched record has arrived, which can replace a ping. */
  public void used() {
    usedNanos = OptionalLong.of(step.nanos());
  }

  /** Whether that has happened so recently, and no call has failed since. */
  public boolean wasUsedWithin(long nanos) {
    return usedNanos.isPresent() && step.nanos() - usedNanos.getAsLong() < nanos;
  }

  void callFailed() {
    usedNanos = OptionalLong.empty();
  }

  void checkInvariants() {
    check(readNanos.keySet().containsAll(elections), "only a watch counts towards the limit");
  }
}
