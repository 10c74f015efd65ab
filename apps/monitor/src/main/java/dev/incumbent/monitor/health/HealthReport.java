package dev.incumbent.monitor.health;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.jobs.JobInfo;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Joins the elections with the job table and with the shard counts, which no single election knows.
 *
 * @param at when the read of the elections started
 * @param jobsAt when the jobs were read
 */
public record HealthReport(
    List<Elections.Listed> elections, Instant at, List<JobInfo> jobs, Instant jobsAt) {
  public static final String JOB_PREFIX = "job/";

  private static final int MAX_JOB_NAME = 100;
  private static final int MAX_SHARDS = 16_384;

  /** A member's name ends with its shard count. One of an earlier version has it in metadata. */
  private static final Pattern COUNT =
      Pattern.compile("^shards=([0-9]{1,5}) |#[0-9a-f]{8}-([0-9]{1,5})$");

  /**
   * Creates a report.
   *
   * @param table the job table, if it was read
   */
  public static HealthReport of(
      List<Elections.Listed> elections, Instant at, Optional<TimedRead<JobInfo>> table) {
    return new HealthReport(
        elections,
        at,
        table.map(TimedRead::values).orElse(List.of()),
        table.map(TimedRead::at).orElse(at));
  }

  /** The elections as they were listed. */
  public List<ElectionHealth> judge() {
    return judge(name -> false);
  }

  /**
   * The elections in order of name, with a vacant one for each job and shard that has never had a
   * candidate, if its name starts with {@code prefix}.
   */
  public List<ElectionHealth> judgeExpected(String prefix) {
    return judge(name -> name.startsWith(prefix)).stream()
        .sorted(Comparator.comparing(ElectionHealth::name))
        .toList();
  }

  private List<ElectionHealth> judge(Predicate<String> addsMissing) {
    Map<String, JobInfo> rows = new HashMap<>();
    jobs.forEach(it -> rows.put(electionOf(it), it));
    Map<String, Integer> counts = shardCounts();
    Map<String, Elections.Listed> all = new LinkedHashMap<>();
    elections.forEach(it -> all.put(it.view().election().value(), it));
    Stream<String> shards =
        counts.entrySet().stream()
            .flatMap(
                it -> IntStream.range(0, it.getValue()).mapToObj(n -> it.getKey() + "/shard/" + n));
    Stream.concat(rows.keySet().stream(), shards)
        .filter(addsMissing)
        .forEach(name -> all.computeIfAbsent(name, HealthReport::vacant));
    List<ElectionHealth> judged = new ArrayList<>();
    all.forEach(
        (name, listed) -> {
          boolean isRetired =
              ShardName.parse(name)
                  .filter(it -> it.number() >= counts.getOrDefault(it.group(), Integer.MAX_VALUE))
                  .isPresent();
          Optional<JobInfo> row = Optional.ofNullable(rows.get(name));
          judged.add(ElectionHealth.of(listed, row, isRetired, at, jobsAt));
        });
    return judged;
  }

  /** By group: the count of the member that joined last. */
  private Map<String, Integer> shardCounts() {
    Map<String, Joined> newest = new HashMap<>();
    for (Elections.Listed listed : elections) {
      ElectionView view = listed.view();
      ShardName.parse(view.election().value())
          // Longer names are not those of Shards, and their shards' names could be invalid.
          .filter(it -> it.isSlot() && it.group().getBytes(StandardCharsets.UTF_8).length <= 200)
          .ifPresent(
              slot ->
                  members(view, !listed.isOverdue())
                      .forEach(it -> newest.merge(slot.group(), it, Joined::later)));
    }
    return newest.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().count()));
  }

  /** A member that was rejected for its count has left again, so live ones come first. */
  private record Joined(boolean isLive, long atMillis, int count) {
    Joined later(Joined other) {
      return (isLive == other.isLive ? atMillis >= other.atMillis : isLive) ? this : other;
    }
  }

  private static Stream<Joined> members(ElectionView slot, boolean isLive) {
    return Stream.concat(
        slot.holder().stream()
            .flatMap(
                it ->
                    count(it.metadata().toUtf8())
                        .map(count -> new Joined(isLive, it.grantedAtMillis(), count))),
        slot.history().stream()
            .flatMap(
                it ->
                    count(it.candidate().value())
                        .map(count -> new Joined(false, it.endedAtMillis(), count))));
  }

  private static Stream<Integer> count(String text) {
    return COUNT
        .matcher(text)
        .results()
        .limit(1)
        .map(it -> Integer.parseInt(it.group(it.group(1) == null ? 2 : 1)))
        .filter(it -> it <= MAX_SHARDS);
  }

  /** Replaces what no election name may contain. Only a row that was edited by hand has that. */
  public static String electionOf(JobInfo job) {
    String name = job.name().replaceAll("[^!-~]", "?");
    return JOB_PREFIX + name.substring(0, Math.min(name.length(), MAX_JOB_NAME));
  }

  static Elections.Listed vacant(String name) {
    ElectionView view =
        new ElectionView(new ElectionName(name), Optional.empty(), List.of(), List.of());
    return new Elections.Listed(view, -1, OptionalLong.empty(), false);
  }
}
