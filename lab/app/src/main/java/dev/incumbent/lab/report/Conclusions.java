package dev.incumbent.lab.report;

import static dev.incumbent.lab.report.Wording.duration;

import dev.incumbent.lab.simulation.election.Algorithm;
import dev.incumbent.lab.simulation.election.FailureMode;
import dev.incumbent.lab.simulation.election.Findings;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The three conclusions that open the report. Every number and name comes from its runs. */
final class Conclusions {
  /** A cell's place in the matrix. */
  record Position(Algorithm algorithm, boolean fenced, FailureMode failure) {}

  /** A conclusion, the run that shows it, and a run to compare that with. */
  record Conclusion(String headline, String text, Cell shown, Cell contrast) {}

  private final Map<Position, Cell> matrix;

  Conclusions(Map<Position, Cell> matrix) {
    this.matrix = matrix;
  }

  List<Conclusion> all() {
    return List.of(staleWrites(), twoLeaders(), splitVote());
  }

  private Conclusion staleWrites() {
    List<Algorithm> played = where(false, FailureMode.PAUSE, _ -> true);
    List<Algorithm> harmed = where(false, FailureMode.PAUSE, it -> it.staleAccepted() > 0);
    List<Findings> fenced =
        matrix.entrySet().stream()
            .filter(entry -> entry.getKey().fenced)
            .map(entry -> entry.getValue().run().findings())
            .toList();
    Algorithm example = example(harmed, Algorithm.INCUMBENT);
    return new Conclusion(
        "Without a fence, %s of %s algorithms let a stale write through"
            .formatted(harmed.size(), played.size()),
        ("A leader checks that it leads, is paused, and writes after it has been replaced. Only the"
                + " store can stop that write, by checking the leader's token: that check is the"
                + " fence. In the %s fenced runs of the table, the store rejected %s"
                + " and accepted %s.")
            .formatted(
                fenced.size(),
                Wording.count(
                    fenced.stream().mapToInt(Findings::staleRejected).sum(), "stale write"),
                fenced.stream().mapToInt(Findings::staleAccepted).sum()),
        cell(example, false, FailureMode.PAUSE),
        cell(example, true, FailureMode.PAUSE));
  }

  private Conclusion twoLeaders() {
    FailureMode failure = FailureMode.PARTITION;
    List<Algorithm> split = where(true, failure, it -> it.twoLeadersMillis() > 0);
    List<Algorithm> single = where(true, failure, it -> it.twoLeadersMillis() == 0);
    Comparator<Cell> overlap =
        Comparator.comparingLong(it -> it.run().findings().twoLeadersMillis());
    List<Cell> cells =
        Stream.of(Algorithm.values()).map(it -> cell(it, true, failure)).sorted(overlap).toList();
    return new Conclusion(
        "A partition gives %s of %s algorithms two leaders at once"
            .formatted(split.size(), cells.size()),
        "A leader that is cut off cannot be told to stop, so it must stop itself before the others"
            + " replace it."
            + sentence("Two nodes led at once with %s.", split, this::titleAndOverlap)
            + sentence("At most one node led with %s.", single, Conclusions::title)
            + slowClock(single),
        cells.getLast(),
        cells.getFirst());
  }

  private String titleAndOverlap(Algorithm algorithm) {
    long millis = findings(algorithm, true, FailureMode.PARTITION).twoLeadersMillis();
    return "%s (%s)".formatted(title(algorithm), duration(millis));
  }

  /** What a slow clock does to the algorithms that had at most one leader in a partition. */
  private String slowClock(List<Algorithm> single) {
    if (single.isEmpty()) {
      return "";
    }
    List<Algorithm> split =
        where(true, FailureMode.SLOW_CLOCK_OUTSIDE, it -> it.twoLeadersMillis() > 0);
    long affected = single.stream().filter(split::contains).count();
    if (affected == 0) {
      return " This held even when the leader's clock ran 40% slow.";
    }
    String subject =
        single.size() == 1
            ? title(single.getFirst())
            : "%s of these %s".formatted(affected, single.size());
    return " This relies on the leader's clock: when it ran 40%% slow, %s had two leaders."
        .formatted(subject);
  }

  private Conclusion splitVote() {
    FailureMode failure = FailureMode.SPLIT_VOTE;
    List<Algorithm> stuck = where(true, failure, Findings::endsWithoutLeader);
    List<Algorithm> recovered = where(true, failure, it -> !it.endsWithoutLeader());
    List<Algorithm> stuckWhenRandom = where(true, FailureMode.CRASH, Findings::endsWithoutLeader);
    List<Algorithm> helped = stuck.stream().filter(it -> !stuckWhenRandom.contains(it)).toList();
    List<Algorithm> notHelped = stuck.stream().filter(stuckWhenRandom::contains).toList();
    Algorithm example = example(helped.isEmpty() ? stuck : helped, Algorithm.RAFT);
    return new Conclusion(
        "With fixed timeouts, %s of %s algorithms %s no successor"
            .formatted(
                stuck.size(),
                stuck.size() + recovered.size(),
                stuck.size() == 1 ? "elects" : "elect"),
        "When the leader crashes, all survivors time out and campaign at the same instant."
            + sentence("With %s, the vote splits in every round.", stuck, Conclusions::title)
            + sentence("With %s, a rule breaks the tie.", recovered, Conclusions::title)
            + sentence(
                "With random timeouts, a successor took over %s.", helped, this::failoverTime)
            + sentence(
                "Even with random timeouts, %s elected no successor.",
                notHelped, Conclusions::title),
        cell(example, true, failure),
        cell(example, true, FailureMode.CRASH));
  }

  private String failoverTime(Algorithm algorithm) {
    long millis = findings(algorithm, true, FailureMode.CRASH).noLeaderMillis();
    return "after %s with %s".formatted(duration(millis), title(algorithm));
  }

  /** The algorithm whose run is shown: the preferred one, unless only others have the outcome. */
  private static Algorithm example(List<Algorithm> affected, Algorithm preferred) {
    return affected.isEmpty() || affected.contains(preferred) ? preferred : affected.getFirst();
  }

  /** A sentence that lists the algorithms, after a space, or nothing if there are none. */
  private static String sentence(
      String template, List<Algorithm> algorithms, Function<Algorithm, String> item) {
    return algorithms.isEmpty()
        ? ""
        : " " + template.replace("%s", Wording.list(algorithms.stream().map(item).toList()));
  }

  private List<Algorithm> where(boolean fenced, FailureMode failure, Predicate<Findings> test) {
    return Stream.of(Algorithm.values())
        .filter(algorithm -> matrix.containsKey(new Position(algorithm, fenced, failure)))
        .filter(algorithm -> test.test(findings(algorithm, fenced, failure)))
        .toList();
  }

  private Findings findings(Algorithm algorithm, boolean fenced, FailureMode failure) {
    return cell(algorithm, fenced, failure).run().findings();
  }

  private Cell cell(Algorithm algorithm, boolean fenced, FailureMode failure) {
    return Objects.requireNonNull(matrix.get(new Position(algorithm, fenced, failure)));
  }

  /** A title without its comma, which would read as two items of a list. */
  private static String title(Algorithm algorithm) {
    return algorithm.title().replace(",", "");
  }
}
