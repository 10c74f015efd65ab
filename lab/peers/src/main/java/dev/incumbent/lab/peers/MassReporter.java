package dev.incumbent.lab.peers;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Prints a process's events for the elections with one prefix. When it leads all, it prints {@code
 * led TOKEN NANOS ELECTION} for each and {@code all COUNT NANOS PREFIX}. At the end, it prints
 * {@code left …} and {@code over …} for each and {@code gone COUNT NANOS PREFIX}.
 *
 * <p>Thread-safe.
 */
final class MassReporter {
  private final int count;
  private final String prefix;
  private final Queue<String> electedLines = new ConcurrentLinkedQueue<>();
  private final Queue<String> endedLines = new ConcurrentLinkedQueue<>();
  private final AtomicInteger leading = new AtomicInteger();

  MassReporter(int count, String prefix) {
    this.count = count;
    this.prefix = prefix;
  }

  int count() {
    return count;
  }

  String prefix() {
    return prefix;
  }

  /** Records that the process now leads that election. */
  void elected(String election, long token) {
    long now = System.nanoTime();
    electedLines.add("led " + token + " " + now + " " + election);
    if (leading.incrementAndGet() == count) {
      String all = "all " + count + " " + now + " " + prefix;
      System.out.println(
          String.join(System.lineSeparator(), electedLines) + System.lineSeparator() + all);
    }
  }

  /** Records that the process is about to release that election. */
  void releasing(String election, long token) {
    endedLines.add("left " + token + " " + System.nanoTime() + " " + election);
  }

  /** Records that the process has released that election. */
  void released(String election, long token) {
    endedLines.add("over " + token + " " + System.nanoTime() + " " + election);
  }

  void allReleased() {
    System.out.println(String.join(System.lineSeparator(), endedLines));
    printEvent("gone");
  }

  void printEvent(String event) {
    System.out.println(event + " " + count + " " + System.nanoTime() + " " + prefix);
  }
}
