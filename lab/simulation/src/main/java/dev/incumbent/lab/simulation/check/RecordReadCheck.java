package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionName;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks I6 for reads of elections on a store. A linearizable answer includes every write that took
 * effect before the read was sent, and any other answer is no older than the age that it reports
 * (S-10). The check skips a record that was rolled back, and stops after an undeclared stale read.
 */
public final class RecordReadCheck {
  private static final long AGE_SLACK_NANOS = 2 * Scheduler.MILLI;

  /** A pending read of one election, with its start time and the record's index at that time. */
  private record Asked(ElectionName election, long atNanos, long index) {}

  private final Scheduler scheduler;
  private final boolean checksAges;
  private final TreeMap<ElectionName, TreeMap<Long, Long>> writes = new TreeMap<>();
  private final TreeSet<ElectionName> rolledBack = new TreeSet<>();
  private final TreeMap<String, Asked> pendingReads = new TreeMap<>();
  private boolean staleReadInjected;

  /**
   * @param checksAges whether clock drift is within the bound; otherwise ages are meaningless
   */
  RecordReadCheck(Scheduler scheduler, boolean checksAges) {
    this.scheduler = scheduler;
    this.checksAges = checksAges;
  }

  void onWrite(RecordState after) {
    writesTo(after.name()).put(scheduler.now(), after.index());
  }

  /** The store returned stale data although it declares that it never does. */
  public void onUndeclaredStaleRead() {
    staleReadInjected = true;
  }

  public void onRollback(ElectionName election) {
    rolledBack.add(election);
  }

  private NavigableMap<Long, Long> writesTo(ElectionName election) {
    return writes.computeIfAbsent(election, _ -> new TreeMap<>());
  }

  private long indexAt(ElectionName election, long nanos) {
    var lastWrite = writesTo(election).floorEntry(nanos);
    return lastWrite == null ? 0 : lastWrite.getValue();
  }

  public void onRead(String node, ClientMessage.Read read) {
    if (read.query() instanceof Query.Election query) {
      long index = indexAt(query.name(), scheduler.now());
      // A repeated read can still get the answer to its first attempt.
      pendingReads.putIfAbsent(
          node + " " + read.id(), new Asked(query.name(), scheduler.now(), index));
    }
  }

  public void onAnswer(String node, ServerMessage.ReadAnswer answer) {
    Asked read = pendingReads.remove(node + " " + answer.id());
    if (read == null || staleReadInjected || rolledBack.contains(read.election())) {
      return;
    }
    if (answer.linearizable() && answer.index() < read.index()) {
      throw new ViolationException("I6", read + " is called linearizable: " + answer);
    }
    if (checksAges && answer.ageMillis().isPresent()) {
      long ageNanos = answer.ageMillis().getAsLong() * Scheduler.MILLI;
      long oldestAllowedNanos = read.atNanos() - ageNanos - ageNanos / 100 - AGE_SLACK_NANOS;
      if (answer.index() < indexAt(read.election(), oldestAllowedNanos)) {
        throw new ViolationException("I6", read + " shows what is older than it says: " + answer);
      }
    }
  }
}
