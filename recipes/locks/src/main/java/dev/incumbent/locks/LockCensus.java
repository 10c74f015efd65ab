package dev.incumbent.locks;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.election.internal.LockNames;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Counts a client's lock names, to detect an application that puts an id into the name instead of
 * the key. Each name keeps its rows, so the store then grows without limit. Thread-safe.
 */
final class LockCensus {
  private static final int WARNING_NAMES = 100;
  private static final String TOO_MANY =
      "This client has created locks with %s different names, most recently '%s'. Each name keeps"
          + " a record in the store forever, and only the first %s get meters and health entries."
          + " If the name contains an id, use one lock group, and pass the id as the key.";

  private static final Map<Coordinator, Set<String>> CLIENTS = new WeakHashMap<>();

  private LockCensus() {}

  static synchronized void count(Coordinator client, String name) {
    int limit = LockNames.MAX_REPORTED_NAMES;
    Set<String> names = CLIENTS.computeIfAbsent(client, _ -> new HashSet<>());
    if (names.size() > limit || !names.add(name)) {
      return;
    }
    if (names.size() == WARNING_NAMES || names.size() > limit) {
      String cause = TOO_MANY.formatted(names.size(), name, limit);
      WorkProblem misuse = new WorkProblem(WorkProblem.Kind.MISUSE, "locks", cause);
      System.getLogger(Locks.class.getName()).log(Level.WARNING, misuse.cause());
      if (names.size() > limit) {
        var _ = CoordinatorWiring.of(client).reportProblems(() -> List.of(misuse));
      }
    }
  }
}
