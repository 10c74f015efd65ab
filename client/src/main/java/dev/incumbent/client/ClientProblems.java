package dev.incumbent.client;

import dev.incumbent.core.session.RequestBacklog;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.internal.MissingHooks;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Collects a client's {@link WorkProblem}s: failed claims, repeated stale tokens, abandoned work,
 * late tasks, overdue requests, missing hooks, and what recipes report.
 *
 * <p>Thread-safe.
 */
final class ClientProblems {
  private static final Logger LOG = System.getLogger("dev.incumbent.client");

  /** Longer than the pause between two campaigns for a due job, each of which ends on a failure. */
  private static final long CLAIM_LASTS_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long OUTLIVED_LASTS_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final int MAX_OUTLIVED = 100;
  private static final String OUTLIVED =
      "A task outlived the lock or run of '%s' that started it, so its fenced statements are rejected."
          + " Await the task before returning, or start it in CurrentLeadership.runDetached(...)"
          + " to run it unfenced.";

  private static final String TASK_REJECTED =
      "A task was rejected, because the work of '%s' that started it has ended or was replaced."
          + " After a lost lease, that prevents a stale write. Only if the task must outlive that"
          + " work, start it unfenced in CurrentLeadership.runDetached(...).";

  private static final String OVERDUE =
      "A request in election '%s' has waited for longer than a lease (unanswered: %s, releases among them: %s)."
          + " Check the coordinator's availability, load and latency.";

  private static final int STALE_ENDS_REPORTED = 3;
  private static final int MAX_STALE_ELECTIONS = 1_000;
  private static final long STALE_COUNTS_NANOS = TimeUnit.HOURS.toNanos(1);

  /** Longer than the longest backoff between two such leaderships. */
  private static final long STALE_LASTS_NANOS = TimeUnit.MINUTES.toNanos(2);

  private static final String STALE =
      "A fence has ended %s leaderships, most recently because %s. Check that the candidate claims this fence, and that nothing else claims or moves it.";

  private record StaleEnds(int count, FencingToken token, String why, long atNanos) {}

  private record DatedProblem(WorkProblem problem, long atNanos) {}

  private final Map<ElectionName, DatedProblem> claims = new ConcurrentHashMap<>();
  private final Map<String, DatedProblem> outlived = new ConcurrentHashMap<>();
  private final Map<Leadership, Collection<Fence>> working = new ConcurrentHashMap<>();
  private final List<Supplier<List<WorkProblem>>> sources = new CopyOnWriteArrayList<>();
  private final Map<ElectionName, StaleEnds> stale = new ConcurrentHashMap<>();
  private final LongSupplier nanos;

  ClientProblems(LongSupplier nanos) {
    this.nanos = nanos;
  }

  Observation add(Supplier<List<WorkProblem>> source) {
    sources.add(source);
    return () -> sources.remove(source);
  }

  void claimFailed(ElectionName election, String why) {
    WorkProblem problem = new WorkProblem(Kind.CANNOT_CLAIM, election.value(), why);
    if (claims.put(election, new DatedProblem(problem, nanos.getAsLong())) == null) {
      expire();
    }
  }

  void claimed(ElectionName election) {
    claims.remove(election);
  }

  /** Counts a leadership that a fence has ended. A single one is an ordinary failover. */
  synchronized void rejected(ElectionName election, FencingToken token, String why) {
    expire();
    StaleEnds last = stale.get(election);
    if (last == null ? stale.size() < MAX_STALE_ELECTIONS : !last.token().equals(token)) {
      int count = last == null ? 1 : last.count() + 1;
      stale.put(election, new StaleEnds(count, token, why, nanos.getAsLong()));
    }
  }

  /** Reports a task that was rejected after its work had finished, and returns the text. */
  String outlived(ElectionName election) {
    return reportTask(election, OUTLIVED);
  }

  /** Reports the rejection of a task that only remembers its work, and returns the text. */
  String taskRejected(ElectionName election) {
    return reportTask(election, TASK_REJECTED);
  }

  private synchronized String reportTask(ElectionName election, String text) {
    String name =
        LockNames.parse(election.value())
            .map(stripe -> LockNames.entryName(stripe.group()))
            .orElse(election.value());
    WorkProblem problem = new WorkProblem(Kind.MISUSE, name, text.formatted(name));
    expire();
    boolean fits = outlived.size() < MAX_OUTLIVED || outlived.containsKey(name);
    if (fits && outlived.put(name, new DatedProblem(problem, nanos.getAsLong())) == null) {
      LOG.log(Level.WARNING, problem.cause());
    }
    return problem.cause();
  }

  /** The problem of a session whose oldest request has waited for longer than its lease. */
  List<WorkProblem> overdue(Optional<RequestBacklog> backlog, Duration ttl) {
    return backlog.stream()
        .filter(it -> nanos.getAsLong() - it.sinceNanos() > ttl.toNanos())
        .map(it -> OVERDUE.formatted(it.election(), it.requests(), it.releases()))
        .map(cause -> new WorkProblem(Kind.SLOW, "coordinator", cause))
        .toList();
  }

  private void expire() {
    long now = nanos.getAsLong();
    claims.values().removeIf(it -> now - it.atNanos() > CLAIM_LASTS_NANOS);
    outlived.values().removeIf(it -> now - it.atNanos() > OUTLIVED_LASTS_NANOS);
    stale.values().removeIf(it -> now - it.atNanos() > STALE_COUNTS_NANOS);
  }

  /** The leadership's promotion or work has started. */
  void started(Leadership leadership, Collection<Fence> fences) {
    working.put(leadership, fences);
  }

  void returned(Leadership leadership) {
    working.remove(leadership);
  }

  List<WorkProblem> list() {
    expire();
    List<WorkProblem> reported =
        sources.stream().flatMap(it -> it.get().stream()).distinct().toList();
    List<WorkProblem> all = new ArrayList<>(reported);
    all.addAll(MissingHooks.problems());
    claims.values().forEach(it -> all.add(it.problem()));
    outlived.values().forEach(it -> all.add(it.problem()));
    stale.forEach((election, ends) -> {
      if (ends.count() >= STALE_ENDS_REPORTED
          && nanos.getAsLong() - ends.atNanos() <= STALE_LASTS_NANOS) {
        String cause = STALE.formatted(ends.count(), ends.why());
        all.add(new WorkProblem(Kind.FAILING, election.value(), cause));
      }
    });
    for (Map.Entry<Leadership, Collection<Fence>> entry : working.entrySet()) {
      Leadership leadership = entry.getKey();
      String name = leadership.election().value();
      entry.getValue().stream()
          .flatMap(fence -> fence.findProblem(leadership.grant()).stream())
          .forEach(cause -> all.add(new WorkProblem(Kind.SLOW, name, cause)));
      // Work that has returned since the entry was read has also ended its leadership, so look
      // again. A source that reports the same call knows its name.
      if (leadership.remaining().isZero()
          && working.containsKey(leadership)
          && reported.stream()
              .noneMatch(it -> it.kind() == Kind.ABANDONED && it.name().equals(name))) {
        String cause =
            "The claim or work of "
                + leadership
                + " is still running after the leadership has ended."
                + " The candidate does not campaign until it returns.";
        all.add(new WorkProblem(Kind.ABANDONED, name, cause));
      }
    }
    all.sort(Comparator.comparing(WorkProblem::kind).thenComparing(WorkProblem::name));
    return List.copyOf(all);
  }
}
