package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fencing.internal.TimeLeft;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leaderships that a statement is checked against (S-3).
 *
 * <p>A transaction locks all their rows before its first fenced statement. Adding a lock later
 * would replace the savepoint that marks the transaction on MySQL, so a statement that needs
 * another leadership is rejected.
 *
 * <p>An outer leadership counts as having claimed if it, or a later one of its election, claimed
 * through the same {@link FencedDataSource} object. The table cannot tell that: its row may be
 * another replica's.
 *
 * @param all outermost first, each once. The innermost is checked last, so it is the one that the
 *     transaction presents to protected tables (S-14)
 */
record NestedWriters(List<FencedWriter> all) {
  /** The innermost leadership, and each entered one that has claimed and has not opted out. */
  static NestedWriters of(LeadershipFrame innermost, Predicate<Leadership> hasClaimed) {
    List<FencedWriter> all = new ArrayList<>();
    List<Leadership> checked = innermost.checked();
    for (int i = checked.size() - 1; i >= 0; i--) {
      FencedWriter writer = FencedWriter.of(checked.get(i));
      if (all.isEmpty() || (!contains(all, writer) && hasClaimed.test(checked.get(i)))) {
        all.add(0, writer);
      }
    }
    return new NestedWriters(all);
  }

  /** Adds {@code bound} as the outermost, unless it is among the others. */
  static NestedWriters including(FencedWriter bound, @Nullable NestedWriters others) {
    List<FencedWriter> all = new ArrayList<>(others == null ? List.of() : others.all);
    if (!contains(all, bound)) {
      all.add(0, bound);
    }
    return new NestedWriters(all);
  }

  /** Adds those of {@code others} that are missing, as the outermost. */
  NestedWriters with(List<FencedWriter> others) {
    return new NestedWriters(Stream.concat(missing(others).stream(), all.stream()).toList());
  }

  List<FencedWriter> missing(List<FencedWriter> others) {
    return others.stream().filter(it -> !contains(all, it)).toList();
  }

  boolean includes(Leadership leadership) {
    return contains(all, FencedWriter.of(leadership));
  }

  /** Each writer has been made by {@link FencedWriter#of}. */
  Stream<Leadership> leaderships() {
    return all.stream().map(it -> ((TimeLeft) it.remaining()).leadership());
  }

  FencedWriter innermost() {
    return all.getLast();
  }

  /** The innermost writer, with the shortest remaining time of all the leaderships. */
  FencedWriter combined() {
    FencedWriter own = innermost();
    return all.size() == 1
        ? own
        : new FencedWriter(own.space(), own.token(), own.grant(), this::remaining);
  }

  private Duration remaining() {
    return all.stream().map(it -> it.remaining().get()).min(Duration::compareTo).orElseThrow();
  }

  /** Throws unless these include all of {@code worker}'s leaderships, with the same innermost. */
  void requireCovers(NestedWriters worker) {
    if (!isSame(innermost(), worker.innermost())) {
      throw FenceRefusals.secondLeadership(innermost(), worker.innermost()).toException();
    }
    for (FencedWriter needed : worker.all) {
      if (!contains(all, needed)) {
        throw FenceRefusals.secondLeadership(innermost(), needed).toException();
      }
    }
  }

  private static boolean contains(List<FencedWriter> writers, FencedWriter wanted) {
    return writers.stream().anyMatch(it -> isSame(it, wanted));
  }

  private static boolean isSame(FencedWriter one, FencedWriter other) {
    return one.grant().equals(other.grant()) && one.space().equals(other.space());
  }
}
