package dev.incumbent.monitor.health;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobStatus;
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
import org.jspecify.annotations.Nullable;

/**
 * The elections of one read, judged with the shard counts and the job table, which no single
 * election knows. Creating it parses their records. Adding the table does not, so each request can
 * add the latest one.
 *
 * @param elections in the order of the listing, followed by any that were expected and are missing
 * @param at when the read of the elections started
 */
public record HealthReport(List<ElectionHealth> elections, Instant at) {
  public static final HealthReport EMPTY = new HealthReport(List.of(), Instant.EPOCH);

  private static final int MAX_JOB_NAME = 100;
  private static final int MAX_SHARDS = 16_384;

  /** A member's name ends with its shard count. Old stored records have it in the metadata. */
  private static final Pattern COUNT =
      Pattern.compile("^shards=([0-9]{1,5}) |#[0-9a-f]{8}-([0-9]{1,5})$");

  /** Judges the elections as they were listed. */
  public static HealthReport of(List<Elections.Listed> listing, Instant at) {
    return EMPTY.next(listing, at, _ -> false);
  }

  /**
   * Judges a later read, and parses only the elections and schedules that have changed since this
   * one.
   *
   * @param isExpected selects the shards that are added as vacant if they never had a candidate
   */
  public HealthReport next(
      List<Elections.Listed> listing, Instant readAt, Predicate<String> isExpected) {
    Map<String, ElectionHealth> earlier = byName();
    Map<String, Integer> counts = shardCounts(listing);
    Map<String, Elections.Listed> all = new LinkedHashMap<>();
    listing.forEach(it -> all.put(it.view().election().value(), it));
    counts.entrySet().stream()
        .flatMap(it ->
            IntStream.range(0, it.getValue())
                .mapToObj(n -> ElectionKind.shardPrefix(it.getKey()) + n))
        .filter(isExpected)
        .forEach(name -> all.computeIfAbsent(name, HealthReport::vacant));
    List<ElectionHealth> judged = new ArrayList<>();
    all.forEach((name, listed) -> {
      boolean isRetired =
          ElectionKind.of(name)
              .findShardName()
              .filter(it -> it.number() >= counts.getOrDefault(it.group(), Integer.MAX_VALUE))
              .isPresent();
      JobStatus records = parse(listed.view(), earlier.get(name));
      judged.add(ElectionHealth.of(listed, records, isRetired, readAt));
    });
    return new HealthReport(List.copyOf(judged), readAt);
  }

  /**
   * The elections in order of name, with the job table if it was read. A job that has never had a
   * candidate gets a vacant election, if the name of that starts with {@code prefix}.
   */
  public List<ElectionHealth> withTable(Optional<TimedRead<JobInfo>> table, String prefix) {
    List<JobInfo> jobs = table.map(TimedRead::values).orElse(List.of());
    return withJobs(jobs, table.map(TimedRead::at).orElse(at), it -> it.startsWith(prefix)).stream()
        .sorted(Comparator.comparing(ElectionHealth::name))
        .toList();
  }

  /**
   * The elections, with the jobs that were read at {@code jobsAt}.
   *
   * @param isExpected selects the jobs' elections that are added as vacant if they are missing
   */
  public List<ElectionHealth> withJobs(
      List<JobInfo> jobs, Instant jobsAt, Predicate<String> isExpected) {
    Map<String, ElectionHealth> all = byName();
    for (JobInfo job : jobs) {
      String name = electionOf(job);
      if (isExpected.test(name)) {
        all.computeIfAbsent(name, it -> ElectionHealth.of(vacant(it), JobStatus.NONE, false, at));
      }
      all.computeIfPresent(name, (_, it) -> it.withRow(job, jobsAt, at));
    }
    return List.copyOf(all.values());
  }

  private Map<String, ElectionHealth> byName() {
    Map<String, ElectionHealth> all = new LinkedHashMap<>();
    elections.forEach(it -> all.put(it.name(), it));
    return all;
  }

  private static JobStatus parse(ElectionView view, @Nullable ElectionHealth earlier) {
    JobStatus known = earlier == null ? JobStatus.NONE : earlier.records();
    boolean isUnchanged = earlier != null && earlier.view().equals(view);
    return isUnchanged ? known : JobRecord.statusOf(view, CronTimes::parse, known);
  }

  /** By group: the count of the member that joined last. */
  private static Map<String, Integer> shardCounts(List<Elections.Listed> listing) {
    Map<String, Joined> newest = new HashMap<>();
    for (Elections.Listed listed : listing) {
      ElectionView view = listed.view();
      ElectionKind.of(view.election())
          .findShardName()
          // Longer names are not those of Shards, and their shards' names could be invalid.
          .filter(it -> it.isSlot() && it.group().getBytes(StandardCharsets.UTF_8).length <= 200)
          .ifPresent(slot ->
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

  /** Whether a member of a shard group has held the slot. */
  static boolean hasShardCount(ElectionView slot) {
    return members(slot, true).findAny().isPresent();
  }

  private static Stream<Joined> members(ElectionView slot, boolean isLive) {
    return Stream.concat(
        slot.holder().stream()
            .flatMap(it ->
                count(it.metadata().toUtf8())
                    .map(count -> new Joined(isLive, it.grantedAtMillis(), count))),
        slot.history().stream()
            .flatMap(it ->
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
    return ElectionKind.JOB_PREFIX + name.substring(0, Math.min(name.length(), MAX_JOB_NAME));
  }

  static Elections.Listed vacant(String name) {
    ElectionView view =
        new ElectionView(new ElectionName(name), Optional.empty(), List.of(), List.of());
    return new Elections.Listed(view, -1, OptionalLong.empty(), false);
  }
}
