package dev.incumbent.core.session;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.election.ElectionName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Orders the requests that have no sequence number yet. They leave in order of arrival, except that
 * releases and withdrawals go first, and that an election which backs off goes last. The requests
 * of one election always keep their order. Not thread-safe.
 */
final class RequestQueue {
  /**
   * How many earlier requests of its election a departure takes past the window, such as the report
   * of its promotion. Thousands of writes would delay the renewals.
   */
  static final int MAX_AHEAD = 8;

  private static final long BACKOFF_NANOS = 25_000_000;
  private static final int MAX_DOUBLINGS = 5;

  private final ClientStep step;

  /**
   * Every queued request, by election and then by id. Only the first of an election is ever sent.
   * An election without requests has no entry.
   */
  private final Map<ElectionName, NavigableMap<Long, PendingRequest>> byElection = new TreeMap<>();

  /**
   * The elections that are held back after a reissue, each with the timer that ends its backoff.
   */
  private final Map<ElectionName, ClientTimers.Key> backoffs = new TreeMap<>();

  /**
   * The queued requests of the elections that do not back off, by id, in the order in which they
   * became ready. The first one decides which election sends next.
   */
  private final Map<Long, PendingRequest> ready = new LinkedHashMap<>();

  /**
   * Those of {@link #ready} that give something up, by id. They bypass the window, because other
   * candidates wait for them.
   */
  private final Map<Long, PendingRequest> departures = new TreeMap<>();

  RequestQueue(ClientStep step) {
    this.step = step;
  }

  /** A departure ends its election's backoff. */
  void add(PendingRequest request) {
    of(request.election()).put(request.id(), request);
    if (!backsOff(request)) {
      enable(request);
    } else if (request.isDeparture()) {
      resume(request.election());
    }
  }

  /** Adds a request again, and holds back its election for at most a quarter of a lease (L-5). */
  void addAfterBackoff(PendingRequest request, int failures) {
    ElectionName election = request.election();
    of(election).put(request.id(), request);
    var timer = new ClientTimers.Key(ClientTimers.Kind.REQUEST_RETRY, request.id());
    if (backoffs.putIfAbsent(election, timer) == null) {
      of(election).values().forEach(this::disable);
      long doubled = BACKOFF_NANOS << Math.min(failures - 1, MAX_DOUBLINGS);
      long half = Math.min(doubled, step.settings().ttlNanos() / 8);
      step.after(timer, half + step.random().nextLong(half), () -> resume(election));
    }
  }

  boolean backsOff(PendingRequest request) {
    return backoffs.containsKey(request.election());
  }

  /** Removes and returns the next request to send, given whether the window has room. */
  @Nullable PendingRequest poll(boolean hasRoom) {
    for (PendingRequest departure : departures.values()) {
      var earliest = of(departure.election()).values().stream().limit(MAX_AHEAD + 1);
      if (earliest.anyMatch(departure::equals)) {
        return poll(departure.election());
      }
    }
    return hasRoom && !ready.isEmpty() ? poll(ready.values().iterator().next().election()) : null;
  }

  private PendingRequest poll(ElectionName election) {
    PendingRequest first = of(election).firstEntry().getValue();
    remove(first);
    return first;
  }

  void remove(PendingRequest request) {
    disable(request);
    var same = byElection.get(request.election());
    if (same != null && same.remove(request.id()) != null && same.isEmpty()) {
      resume(request.election());
      byElection.remove(request.election());
    }
  }

  private void resume(ElectionName election) {
    ClientTimers.Key timer = backoffs.remove(election);
    if (timer != null) {
      step.timers().cancel(timer);
      of(election).values().forEach(this::enable);
    }
  }

  private void enable(PendingRequest request) {
    ready.put(request.id(), request);
    if (request.isDeparture()) {
      departures.put(request.id(), request);
    }
  }

  private void disable(PendingRequest request) {
    ready.remove(request.id());
    departures.remove(request.id());
  }

  /** Takes the number of pending requests without a sequence number, which must all be here. */
  void checkInvariants(int unnumbered) {
    int heldBack =
        backoffs.keySet().stream()
            .mapToInt(it -> byElection.getOrDefault(it, new TreeMap<>()).size())
            .sum();
    check(ready.size() + heldBack == unnumbered, "a request is numbered, ready or backing off");
    check(byElection.size() <= unnumbered, "an election without requests is forgotten");
    check(backoffs.values().stream().allMatch(step.timers()::isSet), "every backoff ends");
  }

  private NavigableMap<Long, PendingRequest> of(ElectionName election) {
    return byElection.computeIfAbsent(election, _ -> new TreeMap<>());
  }
}
