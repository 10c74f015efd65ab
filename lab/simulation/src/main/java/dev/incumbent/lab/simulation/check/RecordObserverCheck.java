package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks I13 on a store, where events are ordered only within each record. The positions that an
 * observer receives are local to its process, so events are matched by content. An observer can
 * therefore be at several places, and each event must be the successor of at least one of them.
 *
 * <p>A rollback starts a new branch of the record's history. An observer may follow that branch
 * without a resync only if its last event is also in it.
 */
final class RecordObserverCheck implements ObserverCheck {
  /** The events of one record between two rollbacks. */
  private static final class Branch {
    private final TreeMap<ElectionEvent.Position, ElectionEvent> events = new TreeMap<>();
    private long compactedUpTo;
  }

  /** A possible position of an observer. */
  private record Place(Branch branch, ElectionEvent event) {
    boolean isNext(ElectionEvent received) {
      var next = branch.events.higherEntry(event.position());
      return next != null && isSameEvent(next.getValue(), received);
    }

    Place next() {
      return new Place(branch, branch.events.higherEntry(event.position()).getValue());
    }
  }

  private final TreeMap<ElectionName, List<Branch>> branches = new TreeMap<>();
  private final TreeMap<String, TreeMap<ElectionName, List<Place>>> places = new TreeMap<>();

  private List<Branch> branches(ElectionName name) {
    return branches.computeIfAbsent(name, _ -> new ArrayList<>(List.of(new Branch())));
  }

  private Branch current(ElectionName name) {
    List<Branch> history = branches(name);
    return history.getLast();
  }

  void onWrite(ElectionName name, List<ElectionEvent> events) {
    Branch branch = current(name);
    events.forEach(event -> branch.events.put(event.position(), event));
  }

  /** Starts a branch with the events that this state retains. Later writes extend it. */
  void startBranch(RecordState state) {
    Branch branch = new Branch();
    branch.compactedUpTo = compactedUpTo(state);
    state
        .eventsAfter(branch.compactedUpTo)
        .orElse(List.of())
        .forEach(event -> branch.events.put(event.position(), event));
    branches(state.name()).add(branch);
  }

  /** The same event in each later branch that has it. A stale reader gets there after the fork. */
  private Stream<Place> withLaterBranches(Place place) {
    List<Branch> all = branches(place.event().election());
    ElectionEvent.Position at = place.event().position();
    Stream<Place> later =
        all.stream()
            .skip(all.indexOf(place.branch()) + 1L)
            // An observer that received the newest compacted event has missed nothing.
            .filter(it -> place.event().equals(it.events.get(at)) || at.index() == it.compactedUpTo)
            .map(it -> new Place(it, place.event()));
    return Stream.concat(Stream.of(place), later);
  }

  /** The index after which the record has all events. */
  private static long compactedUpTo(RecordState state) {
    long from = state.index();
    while (from > 0 && state.eventsAfter(from - 1).isPresent()) {
      from--;
    }
    return from;
  }

  @Override
  public void onResync(String observer, ElectionEvent.Position at) {
    places.remove(observer);
  }

  @Override
  public void onEvent(String observer, ElectionEvent event) {
    TreeMap<ElectionName, List<Place>> byElection =
        places.computeIfAbsent(observer, _ -> new TreeMap<>());
    List<Place> before = byElection.get(event.election());
    List<Place> after = new ArrayList<>();
    if (before == null) {
      branches(event.election()).forEach(branch -> find(branch, event, after));
    } else {
      before.stream()
          .flatMap(this::withLaterBranches)
          .filter(it -> it.isNext(event))
          .map(Place::next)
          .distinct()
          .forEach(after::add);
    }
    if (after.isEmpty()) {
      throw new ViolationException("I13", observer + " is told " + event + " after " + before);
    }
    byElection.put(event.election(), after);
  }

  private static void find(Branch branch, ElectionEvent received, List<Place> found) {
    branch.events.values().stream()
        .filter(event -> isSameEvent(event, received))
        .forEach(event -> found.add(new Place(branch, event)));
  }

  /** Whether two events have the same content, ignoring their positions. */
  private static boolean isSameEvent(ElectionEvent one, ElectionEvent other) {
    return one.kind() == other.kind()
        && one.candidate().equals(other.candidate())
        && one.session().equals(other.session())
        && one.token().equals(other.token())
        && one.grant().equals(other.grant())
        && one.reason().equals(other.reason());
  }
}
