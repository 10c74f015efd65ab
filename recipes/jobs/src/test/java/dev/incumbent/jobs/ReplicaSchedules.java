package dev.incumbent.jobs;

import dev.incumbent.jobs.internal.schedule.JobCodec;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Which schedules applied when, by J-4. It follows only what the simulated replicas have, and never
 * looks at the table. Schedules are as {@code JobRow.text} gives them.
 */
final class ReplicaSchedules {
  /** An instant may run if any of these has it. */
  private final NavigableMap<Instant, Set<String>> allowed =
      new TreeMap<>(Map.of(Instant.MIN, Set.of("")));

  /** An instant is owed if all of these have it. */
  private final NavigableMap<Instant, Set<String>> owed = new TreeMap<>(allowed);

  /** Owed even if only one schedule has them. */
  private final NavigableSet<Instant> seenDue = new TreeSet<>();

  private Instant lastDecision = Instant.MAX;
  private Set<String> running = Set.of();
  private Instant runningSince = Instant.MIN;
  private Instant lastStart = Instant.MIN;

  /** Returns whether that adds a schedule. While no replica runs, nothing changes. */
  boolean running(Instant time, Set<String> schedules) {
    if (!schedules.isEmpty() && !schedules.equals(running)) {
      running = schedules;
      runningSince = time;
    }
    Set<String> all = new HashSet<>(allowed.lastEntry().getValue());
    boolean isNew = all.addAll(schedules);
    if (isNew) {
      allowed.put(time, all);
      owed.put(time, all);
    }
    return isNew;
  }

  void started(Instant time) {
    lastStart = time;
  }

  void sawDue(String schedule, Instant readAt) {
    if (!isSettled()) {
      instants(new TreeMap<>(Map.of(lastDecision, Set.of(schedule))), readAt).forEach(seenDue::add);
    }
  }

  /** The writer cannot know of what came due after it had read. */
  void decided(Instant readAt, Instant time) {
    seenDue.tailSet(readAt).clear();
    lastDecision = time;
  }

  /** A replica has had the chance to store its schedule, in the time from {@code since}. */
  void couldStore(Instant since, Instant time) {
    if (!isSettled() && running.size() == 1 && !since.isBefore(runningSince)) {
      allowed.put(time, running);
      owed.put(Collections.max(List.of(runningSince, lastStart)), running);
    }
  }

  boolean isSettled() {
    return allowed.lastEntry().getValue().size() == 1;
  }

  Instant settledAt() {
    return isSettled() ? allowed.lastKey() : Instant.MAX;
  }

  boolean mayBeStored(String schedule) {
    return allowed.lastEntry().getValue().contains(schedule);
  }

  boolean allows(Instant instant) {
    return allowed.floorEntry(instant).getValue().stream().anyMatch(it -> has(it, instant));
  }

  /** In order. */
  List<Instant> owedBefore(Instant end) {
    Stream<Instant> shared =
        instants(owed, end)
            .filter(at -> owed.lowerEntry(at).getValue().stream().allMatch(it -> has(it, at)));
    return Stream.concat(shared, seenDue.headSet(end).stream()).distinct().sorted().toList();
  }

  /** The instants of all the schedules, each from its key to the next. */
  static Stream<Instant> instants(NavigableMap<Instant, Set<String>> schedules, Instant end) {
    return schedules.keySet().stream()
        .flatMap(from -> {
          Instant to =
              Optional.ofNullable(schedules.higherKey(from)).filter(end::isAfter).orElse(end);
          return schedules.get(from).stream()
              .flatMap(it -> JobCodec.parse(it).stream())
              .flatMap(
                  it -> Stream.iterate(from, to::isAfter, at -> it.next(at).orElseThrow()).skip(1));
        })
        .distinct()
        .sorted();
  }

  private static boolean has(String schedule, Instant instant) {
    return JobCodec.parse(schedule)
        .flatMap(it -> it.next(instant.minusSeconds(1)))
        .equals(Optional.of(instant));
  }
}
