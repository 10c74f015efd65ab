package dev.incumbent.gameday.observation;

import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The events of a game day in the order in which they were observed, and the current leader.
 *
 * <p>A paused or partitioned leader does not count as leading. The time without a leader runs from
 * the fault, or from the end of a leadership, until the next promotion or until the old leader
 * resumes.
 *
 * <p>Thread-safe. The observer's thread and the scenario's thread update it.
 */
public final class Timeline implements ElectionObserver {
  /** More than any game day produces. Further events are not kept. */
  private static final int MAX_EVENTS = 10_000;

  private final long startNanos = System.nanoTime();
  private final List<TimelineEvent> events = new ArrayList<>();
  private final Consumer<TimelineEvent> listener;
  private final List<Span> leaderless = new ArrayList<>();
  private boolean known;
  private @Nullable Holding holding;
  private @Nullable Long downSince;

  /** The current holder of the election. */
  public record Holding(String candidate, long token, boolean promoted) {}

  /** An interval on {@code System.nanoTime}. */
  public record Span(long fromNanos, long toNanos) {
    public long nanos() {
      return toNanos - fromNanos;
    }
  }

  /**
   * Creates an empty timeline that starts now.
   *
   * @param listener receives each event under the lock, and must not block
   */
  public Timeline(Consumer<TimelineEvent> listener) {
    this.listener = listener;
  }

  public long startNanos() {
    return startNanos;
  }

  /** Adds an event that occurs now. */
  public synchronized TimelineEvent add(
      TimelineEvent.Kind kind, String candidate, long token, String text) {
    TimelineEvent event = new TimelineEvent(System.nanoTime(), kind, candidate, token, text);
    if (events.size() < MAX_EVENTS) {
      events.add(event);
      listener.accept(event);
    }
    notifyAll();
    return event;
  }

  /** Marks the leader as not working, whatever the coordinator reports. */
  public synchronized void leaderDown() {
    if (downSince == null) {
      downSince = System.nanoTime();
    }
  }

  /** Marks the leader as working again, unless it has lost the leadership. */
  public synchronized void leaderUp(long token) {
    if (holding != null && holding.token == token && holding.promoted) {
      endLeaderless();
    }
  }

  private void endLeaderless() {
    if (downSince != null) {
      leaderless.add(new Span(downSince, System.nanoTime()));
      downSince = null;
    }
  }

  /** Returns how long there has been no leader; 0 if there is one. */
  public synchronized long leaderlessNanos() {
    return downSince == null ? 0 : System.nanoTime() - downSince;
  }

  /** Returns the intervals without a leader, including the current one. */
  public synchronized List<Span> leaderless() {
    List<Span> all = new ArrayList<>(leaderless);
    if (downSince != null) {
      all.add(new Span(downSince, System.nanoTime()));
    }
    return all;
  }

  public synchronized List<TimelineEvent> events() {
    return List.copyOf(events);
  }

  public synchronized Optional<Holding> holding() {
    return Optional.ofNullable(holding);
  }

  /** Waits for the first resync, and returns false on a timeout. */
  public synchronized boolean awaitKnown(Duration timeout) throws InterruptedException {
    return await(() -> known, timeout);
  }

  /** Returns the first matching event, and waits for one if necessary. */
  public synchronized Optional<TimelineEvent> awaitEvent(
      Predicate<TimelineEvent> filter, Duration timeout) throws InterruptedException {
    boolean _ = await(() -> events.stream().anyMatch(filter), timeout);
    return events.stream().filter(filter).findFirst();
  }

  private boolean await(java.util.function.BooleanSupplier condition, Duration timeout)
      throws InterruptedException {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      long left = timeout.toNanos() - (System.nanoTime() - start);
      if (left <= 0) {
        return false;
      }
      wait(Math.max(1, left / 1_000_000));
    }
    return true;
  }

  @Override
  public synchronized void resync(ElectionEvent.Position at, List<ElectionView> views) {
    Optional<ElectionView.Holder> held =
        views.stream().flatMap(view -> view.holder().stream()).findFirst();
    holding =
        held.map(h -> new Holding(h.candidate().value(), h.token().value(), h.promoted()))
            .orElse(null);
    known = true;
    if (holding == null) {
      leaderDown();
    }
    String summary = held.map(h -> "'" + h.candidate() + "' leads").orElse("no leader");
    TimelineEvent _ =
        add(
            TimelineEvent.Kind.RESYNC,
            held.map(h -> h.candidate().value()).orElse(""),
            held.map(h -> h.token().value()).orElse(0L),
            "as of index " + at.index() + ": " + summary);
  }

  @Override
  public synchronized void event(ElectionEvent event) {
    String candidate = event.candidate().value();
    long token = event.token().map(t -> t.value()).orElse(0L);
    trackHolder(event.kind(), candidate, token);
    String reason = event.reason().map(r -> ": " + EnumNames.of(r)).orElse("");
    if (event.kind() != ElectionEvent.Kind.UPDATED) {
      var _ =
          add(
              TimelineEvent.Kind.valueOf(event.kind().name()),
              candidate,
              token,
              EnumNames.of(event.kind()) + reason);
    }
  }

  private void trackHolder(ElectionEvent.Kind kind, String candidate, long token) {
    switch (kind) {
      case GRANTED -> holding = new Holding(candidate, token, false);
      case PROMOTED -> {
        holding = new Holding(candidate, token, true);
        endLeaderless();
      }
      case ENDED -> {
        holding = null;
        leaderDown();
      }
      case JOINED, LEFT, WITHDRAWN, UPDATED -> {}
    }
  }

  @Override
  public void connected(boolean connected) {
    var _ =
        add(
            TimelineEvent.Kind.CONNECTION,
            "",
            0,
            connected ? "connected" : "connection lost, reconnecting");
  }
}
