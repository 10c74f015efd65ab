package dev.incumbent.history;

import dev.incumbent.history.RegisterSteps.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Searches for a linearization of one register's steps: an order that respects their call and
 * return times and is legal for a register. It places a step that was called before any unplaced
 * step returned, and backtracks at a dead end. It never visits the same set of placed steps with
 * the same register value twice.
 *
 * <p>Source: J. M. Wing and C. Gong, "Testing and Verifying Concurrent Objects" (1993), section 4.
 * The memoization is from G. Lowe, "Testing for Linearizability" (2017), section 3.
 */
final class LinearizationSearch {
  /**
   * Beyond this the search gives up and reports a violation: an undecided history must not pass.
   */
  static final int MAX_PLACEMENTS = 5_000_000;

  private final List<Step> steps;
  private final Entry head;
  private final Set<SearchState> visited = new HashSet<>();
  private final Deque<Placed> placed = new ArrayDeque<>();
  private final BitSet done = new BitSet();
  private String state = "";
  private int placements;
  private int furthest = -1;
  private Optional<Step> blockedStep = Optional.empty();

  /** The placed steps, as a complete prefix and a set beyond it, and the register's value. */
  private record SearchState(int allBefore, BitSet beyond, String state) {}

  private record Placed(Entry call, String stateBefore) {}

  /**
   * Prepares a search.
   *
   * @param steps sorted by call time
   */
  LinearizationSearch(List<Step> steps) {
    this.steps = steps;
    this.head = Entry.listOf(steps);
  }

  /** Returns why there is no linearization; empty if there is one. */
  Optional<String> findViolation() {
    Entry entry = head.next();
    while (placed.size() < steps.size()) {
      if (placements > MAX_PLACEMENTS) {
        return Optional.of("not decided after " + MAX_PLACEMENTS + " placements");
      }
      if (entry.isCall()) {
        entry = place(entry) ? head.next() : entry.next();
      } else {
        recordIfFurthest(steps.get(entry.index()));
        if (placed.isEmpty()) {
          return blockedStep.map(LinearizationSearch::describe);
        }
        entry = backtrack().next();
      }
    }
    return Optional.empty();
  }

  private boolean place(Entry call) {
    Step step = steps.get(call.index());
    if (!step.isLegalIn(state)) {
      return false;
    }
    placements++;
    done.set(call.index());
    int allBefore = done.nextClearBit(0);
    BitSet beyond = done.get(allBefore, Math.max(allBefore, done.length()));
    if (!visited.add(new SearchState(allBefore, beyond, step.after(state)))) {
      done.clear(call.index());
      return false;
    }
    placed.push(new Placed(call, state));
    state = step.after(state);
    call.lift();
    return true;
  }

  private Entry backtrack() {
    Placed last = placed.pop();
    done.clear(last.call().index());
    state = last.stateBefore();
    last.call().unlift();
    return last.call();
  }

  /** Remembers the step that blocked the search at its greatest depth, for the report. */
  private void recordIfFurthest(Step unplaced) {
    if (placed.size() > furthest) {
      furthest = placed.size();
      blockedStep = Optional.of(unplaced);
    }
  }

  private static String describe(Step step) {
    HistoryEvent.RegisterUse operation = step.operation();
    String what =
        switch (operation.action()) {
          case READ -> "read '" + operation.value() + "'";
          case WRITE -> "wrote '" + operation.value() + "'";
          case COMPARE_AND_SET ->
              (operation.outcome() == HistoryEvent.Outcome.REFUSED ? "did not find '" : "found '")
                  + operation.expected()
                  + "' to replace by '"
                  + operation.value()
                  + "'";
        };
    return operation.process()
        + " "
        + what
        + " between "
        + operation.callNanos()
        + " and "
        + operation.returnNanos()
        + ": no order of the operations explains it";
  }

  /** A call or a return in a list sorted by time. Placing a step lifts its entries out. */
  private static final class Entry {
    private final int index;
    private final long nanos;
    private final Optional<Entry> returnEntry;
    private Entry previous = this;
    private Entry next = this;

    /**
     * Creates an unlinked entry.
     *
     * @param returnEntry the matching return, if this entry is a call
     */
    private Entry(int index, long nanos, Optional<Entry> returnEntry) {
      this.index = index;
      this.nanos = nanos;
      this.returnEntry = returnEntry;
    }

    /** Returns the head of a circular list, in which calls precede returns with the same time. */
    static Entry listOf(List<Step> steps) {
      List<Entry> entries = new ArrayList<>();
      for (int i = 0; i < steps.size(); i++) {
        Entry returnEntry = new Entry(i, steps.get(i).returnNanos(), Optional.empty());
        entries.add(new Entry(i, steps.get(i).callNanos(), Optional.of(returnEntry)));
        entries.add(returnEntry);
      }
      entries.sort(Comparator.comparingLong((Entry e) -> e.nanos).thenComparing(e -> !e.isCall()));
      Entry head = new Entry(-1, 0, Optional.empty());
      entries.forEach(head::insertBefore);
      return head;
    }

    private void insertBefore(Entry entry) {
      entry.previous = previous;
      entry.next = this;
      entry.reinsert();
    }

    boolean isCall() {
      return returnEntry.isPresent();
    }

    int index() {
      return index;
    }

    Entry next() {
      return next;
    }

    /** Removes a call and its return from the list. */
    void lift() {
      remove();
      returnEntry.ifPresent(Entry::remove);
    }

    /** Reinserts a call and its return. Steps must be reinserted in reverse order of removal. */
    void unlift() {
      returnEntry.ifPresent(Entry::reinsert);
      reinsert();
    }

    private void remove() {
      previous.next = next;
      next.previous = previous;
    }

    private void reinsert() {
      previous.next = this;
      next.previous = this;
    }
  }
}
