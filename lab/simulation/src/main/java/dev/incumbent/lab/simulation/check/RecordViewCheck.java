package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionName;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.lab.simulation.store.PrivateNode;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * I6 for elections in a store of records: a view that is called linearizable shows each write that
 * took effect before it was asked for, and another what was there so long ago as it says, or later
 * (S-10). Nothing is judged of a record that went back, nor once the storage has lied.
 */
public final class RecordViewCheck {
  private static final long AGE_SLACK_NANOS = 2 * Agenda.MILLI;

  /** A read of one election: when it was asked for, and the record's writes by then. */
  private record Asked(ElectionName election, long atNanos, long index) {}

  private final Agenda agenda;
  private final boolean judgesAges;
  private final TreeMap<ElectionName, TreeMap<Long, Long>> writes = new TreeMap<>();
  private final TreeSet<ElectionName> wentBack = new TreeSet<>();
  private final TreeMap<String, Asked> asked = new TreeMap<>();
  private boolean lied;

  /**
   * @param judgesAges whether clock rates are within the bound: beyond it an age means nothing
   */
  RecordViewCheck(Agenda agenda, boolean judgesAges) {
    this.agenda = agenda;
    this.judgesAges = judgesAges;
  }

  void wrote(RecordState after) {
    of(after.name()).put(agenda.now(), after.index());
  }

  /** The storage shows what is old, though it says that it never does. */
  public void isLiedTo() {
    lied = true;
  }

  public void goesBack(ElectionName election) {
    wentBack.add(election);
  }

  private NavigableMap<Long, Long> of(ElectionName election) {
    return writes.computeIfAbsent(election, name -> new TreeMap<>());
  }

  private long indexAt(ElectionName election, long nanos) {
    var then = of(election).floorEntry(nanos);
    return then == null ? 0 : then.getValue();
  }

  public void asked(PrivateNode by, ClientMessage.Read read) {
    if (read.query() instanceof Query.Election query) {
      long index = indexAt(query.name(), agenda.now());
      asked.put(by + " " + read.id(), new Asked(query.name(), agenda.now(), index));
    }
  }

  public void answered(PrivateNode by, ServerMessage.ReadAnswer answer) {
    Asked read = asked.remove(by + " " + answer.id());
    if (read == null || lied || wentBack.contains(read.election())) {
      return;
    }
    if (answer.linearizable() && answer.index() < read.index()) {
      throw new ViolationException("I6", read + " is called linearizable: " + answer);
    }
    if (judgesAges && answer.ageMillis().isPresent()) {
      long age = answer.ageMillis().getAsLong() * Agenda.MILLI;
      long since = read.atNanos() - age - age / 100 - AGE_SLACK_NANOS;
      if (answer.index() < indexAt(read.election(), since)) {
        throw new ViolationException("I6", read + " shows what is older than it says: " + answer);
      }
    }
  }
}
