package dev.incumbent.monitor.dashboard;

import dev.incumbent.monitor.health.TimedRead;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;

/**
 * The results of the queries that open pages ask for. One thread reads them in turn, and pauses for
 * as long as each took. So the load has a bound, however many pages and searches there are.
 *
 * <p>Thread-safe. No method waits for a read.
 */
final class DemandCache<K, V> implements AutoCloseable {
  private static final int MAX_QUERIES = 32;
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** The values, or none and why they cannot be read. */
  record Answer<V>(TimedRead<V> read, Optional<String> problem) {}

  private record Query<V>(long askedNanos, Optional<Answer<V>> answer) {
    long ageMillis() {
      return answer.map(it -> it.read().ageMillis()).orElse(Long.MAX_VALUE);
    }
  }

  /** The one that was asked for last comes first. Guarded by this. */
  private final SequencedMap<K, Query<V>> queries = new LinkedHashMap<>();

  private final Duration interval;
  private final Function<K, List<V>> reader;
  private final DemandPoller poller;

  /**
   * @param interval the least time between two reads of one query
   */
  DemandCache(String name, Duration interval, Function<K, List<V>> reader) {
    this.interval = interval;
    this.reader = reader;
    this.poller = new DemandPoller(name, PAUSE, this::readNext, _ -> {});
  }

  /** Also asks for another read. Empty until there is a current one. */
  synchronized Optional<Answer<V>> get(K key) {
    long now = System.nanoTime();
    queries.values().removeIf(it -> now - it.askedNanos() > DemandPoller.IDLE.toNanos());
    Optional<Answer<V>> answer = Optional.ofNullable(queries.get(key)).flatMap(Query::answer);
    queries.putFirst(key, new Query<>(now, answer));
    if (queries.size() > MAX_QUERIES) {
      queries.pollLastEntry();
    }
    poller.demand();
    return answer;
  }

  private synchronized Optional<K> findDue() {
    return queries.keySet().stream()
        .filter(it -> ageMillis(it) >= interval.toMillis())
        .max(Comparator.comparingLong(this::ageMillis));
  }

  private long ageMillis(K key) {
    return Optional.ofNullable(queries.get(key)).orElseThrow().ageMillis();
  }

  private Optional<String> readNext() {
    findDue().ifPresent(key -> put(key, read(key)));
    return Optional.empty();
  }

  private Answer<V> read(K key) {
    try {
      return new Answer<>(TimedRead.of(() -> reader.apply(key)), Optional.empty());
    } catch (RuntimeException e) {
      return new Answer<>(TimedRead.of(List::of), Optional.of(String.valueOf(e.getMessage())));
    }
  }

  private synchronized void put(K key, Answer<V> answer) {
    queries.computeIfPresent(key, (_, it) -> new Query<>(it.askedNanos(), Optional.of(answer)));
  }

  @Override
  public void close() {
    poller.close();
  }
}
