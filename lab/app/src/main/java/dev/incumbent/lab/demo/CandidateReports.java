package dev.incumbent.lab.demo;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.StopSignal;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryFile;
import dev.incumbent.output.Output;
import java.io.PrintStream;

/**
 * Reports a candidate's events: to the history for the checker, and on stdout for the demo process.
 *
 * <p>Thread-safe.
 */
final class CandidateReports {
  private final HistoryFile history;
  private final PrintStream out;
  private final StringBuilder deferred = new StringBuilder();

  CandidateReports(HistoryFile history, PrintStream out) {
    this.history = history;
    this.out = out;
  }

  void record(HistoryEvent event) {
    history.add(event);
  }

  void print(String line) {
    synchronized (deferred) {
      out.println(deferred.append(line));
      out.flush();
      deferred.setLength(0);
    }
  }

  /**
   * Defers a line until the next one, because waking the reader now would take a core from the
   * operation that is being timed.
   */
  private void printWithNext(String line) {
    synchronized (deferred) {
      deferred.append(line).append(System.lineSeparator());
    }
  }

  void claimed(String process, String store, ElectionName election, long token) {
    long now = System.nanoTime();
    history.add(new HistoryEvent.Claimed(process, store, election.value(), token, now));
    printWithNext("claimed " + token + " " + now + " " + store);
  }

  void elected(String process, ElectionName election, long token) {
    long now = System.nanoTime();
    history.add(new HistoryEvent.Elected(process, election.value(), token, now));
    print("elected " + token + " " + now);
  }

  void stopSeen(String process, ElectionName election, long token, StopSignal.Cause cause) {
    long now = System.nanoTime();
    history.add(new HistoryEvent.StopSeen(process, election.value(), token, now));
    print("stop " + token + " " + now + " " + Output.word(cause));
  }

  void workReturned(String process, ElectionName election, long token, long atNanos) {
    history.add(new HistoryEvent.WorkReturned(process, election.value(), token, atNanos));
    print("returned " + token + " " + atNanos);
  }

  void ended(String process, ElectionName election, long token, EndReason reason) {
    long now = System.nanoTime();
    history.add(new HistoryEvent.EndTold(process, election.value(), token, now));
    print("ended " + token + " " + now + " " + Output.word(reason));
  }
}
