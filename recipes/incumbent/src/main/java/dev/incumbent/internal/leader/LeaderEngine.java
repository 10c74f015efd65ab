package dev.incumbent.internal.leader;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.internal.Misuses;
import dev.incumbent.internal.leader.ElectionCampaign.Environment;
import dev.incumbent.threads.internal.Daemon;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The elections that one application's {@code @LeaderOnly} methods name. A framework registers the
 * methods, starts the campaigns and the watch, passes each call on, and stops them at its shutdown.
 *
 * <p>Threads: thread-safe.
 */
public final class LeaderEngine {
  /** The reason for {@link #stop} at a shutdown. */
  public static final String SHUTDOWN = "the application is shutting down";

  private final LeaderFramework framework;
  private final Misuses misuses;
  private final WorkWatch watch;
  private final SortedMap<String, ElectionCandidate> candidates = new ConcurrentSkipListMap<>();

  /** The first method of each election, whose fences all others must name too. */
  private final Map<String, LeaderOnlyMethod> firstMethods = new ConcurrentSkipListMap<>();

  private final ScheduledExecutorService timer =
      Daemon.timer(work -> Daemon.thread("incumbent-elections", work));
  private volatile boolean hasCampaigned;

  public LeaderEngine(LeaderFramework framework, Misuses misuses) {
    this.framework = framework;
    this.misuses = misuses;
    watch = new WorkWatch(framework, misuses);
  }

  /** Whether this thread runs a listener of a leadership's start. */
  public static boolean isInListener() {
    return ElectionCampaign.isInListener();
  }

  /** Adds methods. After the start, {@link #start} again for their elections. */
  public void register(List<LeaderOnlyMethod> methods) {
    methods.forEach(this::requireSameFences);
    for (LeaderOnlyMethod method : methods) {
      ElectionCandidate candidate = candidate(method.election());
      candidate.add(watch.calls(candidate, method));
    }
  }

  private void requireSameFences(LeaderOnlyMethod method) {
    LeaderOnlyMethod first = firstMethods.computeIfAbsent(method.election(), _ -> method);
    if (!first.fences().equals(method.fences())) {
      throw new IllegalStateException(
          ("The @LeaderOnly methods of election '%s' name different fences: %s has %s, and %s has"
                  + " %s. Name the same fences on all of them, or use separate elections.")
              .formatted(
                  method.election(), first.name(), first.fences(), method.name(), method.fences()));
    }
  }

  /** Returns a method that names the election's fences, if it has any method. */
  public @Nullable LeaderOnlyMethod firstMethod(String election) {
    return firstMethods.get(election);
  }

  public ElectionCandidate candidate(String election) {
    return candidates.computeIfAbsent(
        election, it -> new ElectionCandidate(it, framework, misuses, newSkippedCalls()));
  }

  /** A view, by election. */
  public SortedMap<String, ElectionCandidate> candidates() {
    return Collections.unmodifiableSortedMap(candidates);
  }

  public SkippedCalls newSkippedCalls() {
    return new SkippedCalls(framework::findScheduler, System::nanoTime, misuses.log());
  }

  public WorkWatch watch() {
    return watch;
  }

  /**
   * Campaigns in those of the elections that await a start. None starts if the options of one are
   * rejected, or if, the first time, another application leads one.
   */
  public void start(
      Incumbent incumbent,
      ElectionOwners owners,
      Set<String> elections,
      Function<String, LeadOptions> options) {
    if (!hasCampaigned) {
      owners.requireNoOther(
          incumbent.coordinator().elections(),
          elections.stream().filter(it -> candidate(it).isRegular()).toList());
      hasCampaigned = true;
    }
    Map<String, LeadOptions> chosen = new TreeMap<>();
    elections.forEach(it -> chosen.put(it, options.apply(it)));
    chosen.forEach((election, its) ->
        candidate(election).start(new Environment(incumbent, its, owners, misuses, timer)));
  }

  /** Starts to report problems and to perform postponed hand-overs. Idempotent. */
  public void startWatch(Coordinator coordinator) {
    watch.start(coordinator, timer);
  }

  /** Returns the method's result, or its type's default value if the call is skipped. */
  public @Nullable Object call(LeaderOnlyMethod method, LeaderCall call) throws Exception {
    ElectionCandidate candidate = candidate(method.election());
    return new CallDispatch(framework, misuses, candidate, method, call).run(watch);
  }

  /** Whether a startup call that its stop signal has ended has yet to be repeated. */
  public boolean hasStoppedCalls() {
    return candidates.values().stream().anyMatch(it -> it.skippedCalls().hasStopped());
  }

  /**
   * Sets the stop signals, and keeps renewing each lease until its running calls have returned.
   *
   * @return completes when this replica has left all elections
   */
  public CompletableFuture<Void> stop(String why) {
    return CompletableFuture.allOf(
        candidates.values().stream().map(it -> it.stop(why)).toArray(CompletableFuture<?>[]::new));
  }

  public void close() {
    timer.shutdownNow();
  }
}
