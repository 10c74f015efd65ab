package dev.incumbent.monitor.health;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.monitor.health.ElectionHealth.Problem;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A named lock, or all elections of a lock group, as one entry. The recent figures are lower bounds
 * for the last 15 minutes: histories are short, and only a release records a wait or a timeout.
 *
 * <p>The coordinator learns of a wait or a timeout only when that replica next acquires and
 * releases a key of the group, however much later, and keeps as few as four releases of each
 * election.
 *
 * @param name the election's, or {@code GROUP/lock/*}
 */
public record LockEntry(String name, List<ElectionHealth> elections, Instant now) {
  /** The kind of a group's entry. */
  public static final String GROUP_KIND = "lock-group";

  private static final Pattern WAIT = field("wait");
  private static final Pattern TIMEOUTS = field("timeouts");

  /** Splits the elections into entries, in their order. Only a lock group's has several. */
  public static List<List<ElectionHealth>> fold(
      List<ElectionHealth> elections, Function<ElectionHealth, String> entryName) {
    return List.copyOf(
        elections.stream()
            .collect(Collectors.groupingBy(entryName, LinkedHashMap::new, Collectors.toList()))
            .values());
  }

  /** Empty unless these are the elections of a {@code Locks} group or a {@code NamedLock}. */
  public static Optional<LockEntry> of(List<ElectionHealth> elections, Instant now) {
    return elections.stream()
        .findFirst()
        .filter(ElectionHealth::isFencedLock)
        .map(it -> new LockEntry(it.entryName(), elections, now));
  }

  /** Empty for a named lock. */
  public Optional<String> group() {
    return elections.getFirst().lockGroup();
  }

  /** An election without candidates that stands for the whole entry. */
  public Elections.Listed placeholder() {
    return HealthReport.vacant(name);
  }

  /** The problems of any of its elections, the most urgent first. */
  public List<Problem> problems() {
    return elections.stream().flatMap(it -> it.problems().stream()).distinct().sorted().toList();
  }

  /** The elections with a live holder. */
  public List<ElectionHealth> held() {
    return elections.stream().filter(it -> it.leader().isPresent()).toList();
  }

  /** A process counts once for each election, however many of its threads wait. */
  public int waiting() {
    return elections.stream().mapToInt(ElectionHealth::standbys).sum();
  }

  public long longestWaitMillis() {
    return recent(WAIT).max().orElse(0);
  }

  /** The longest hold that has not ended. */
  public long currentHoldMillis() {
    return elections.stream().mapToLong(it -> it.heldFor(now).toMillis()).reduce(0, Math::max);
  }

  /** Includes the current holds. */
  public long longestHoldMillis() {
    return recentEnds()
        .filter(it -> it.reason().clean())
        .mapToLong(it -> it.endedAtMillis() - it.grantedAtMillis())
        .reduce(currentHoldMillis(), Math::max);
  }

  /** A process reports its timeouts when it next acquires and releases any key of the group. */
  public long timeouts() {
    return recent(TIMEOUTS).sum();
  }

  private Stream<ElectionView.Past> recentEnds() {
    long since = now.minus(ElectionHealth.FLAPPING_WINDOW).toEpochMilli();
    return elections.stream()
        .flatMap(it -> it.view().history().stream())
        .filter(it -> it.endedAtMillis() >= since);
  }

  private LongStream recent(Pattern field) {
    return recentEnds()
        .map(it -> field.matcher(it.detail()))
        .filter(Matcher::find)
        .mapToLong(it -> Long.parseLong(it.group(1)));
  }

  private static Pattern field(String name) {
    return Pattern.compile("\\[job lock=1[^\\]]* " + name + "=([0-9]{1,12})[ \\]]");
  }
}
