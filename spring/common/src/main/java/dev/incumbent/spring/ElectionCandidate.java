package dev.incumbent.spring;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.error.RejectedException;
import dev.incumbent.spring.ElectionCampaign.Environment;
import dev.incumbent.spring.LeaderOnlyMethod.Schedule;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * This replica's part in one election: decides from the election's methods whether it campaigns,
 * and what follows when a call is skipped or fails.
 *
 * <p>Threads: thread-safe.
 */
final class ElectionCandidate implements WorkWatch.Duty {
  private static final Logger LOG = System.getLogger(LeaderOnly.class.getName());

  /** Shorter than the time for which the client's health reports a denial. */
  private static final long DENIED_RETRY_SECONDS = 30;

  private static final long MAX_POSTPONEMENT_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long SLOW_DRAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A hand-over that a method's failures have made due. */
  private record DueHandOver(LeaderOnlyMethod method, Leadership leadership, long sinceNanos) {}

  private final String election;
  private final IncumbentProperties properties;
  private final BooleanSupplier mayCampaign;
  private final PendingAnswer answer;
  private final FailureStreaks failures;
  private final SkippedCalls skippedCalls;
  private final LeadershipEvents events;
  private final Map<LeaderOnlyMethod, MethodCalls> methods = new ConcurrentHashMap<>();
  private final Map<LeaderOnlyMethod, DueHandOver> postponed = new ConcurrentHashMap<>();
  private final List<BoundComponent> components = new CopyOnWriteArrayList<>();

  /** Methods whose skipped call was logged since this replica last knew of a leader. */
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  /** The thread that creates the beans cannot wait for what it has yet to start. */
  private final Thread startupThread = Thread.currentThread();

  /** Present while the application context runs. */
  private volatile Optional<Environment> environment = Optional.empty();

  /** Replaces the environment while this replica cannot serve the election. */
  private volatile Optional<Environment> suspended = Optional.empty();

  private volatile Optional<ElectionCampaign> campaign = Optional.empty();
  private volatile boolean stopped;
  private volatile boolean called;
  private volatile long lastSkipNanos = System.nanoTime();
  private volatile CompletableFuture<Void> left = CompletableFuture.completedFuture(null);

  /** From the stop of one campaign until the next has started. */
  private boolean mustRejoin;

  ElectionCandidate(
      String election,
      IncumbentProperties properties,
      SkippedCalls skippedCalls,
      LeadershipEvents events,
      BooleanSupplier mayCampaign) {
    this.mayCampaign = mayCampaign;
    // So that it keeps its calls while a switch is still starting jobs and shards.
    stopped = !mayCampaign.getAsBoolean();
    this.skippedCalls = skippedCalls;
    this.events = events;
    this.election = election;
    this.properties = properties;
    answer = new PendingAnswer(properties.effectiveStartupWait());
    failures = new FailureStreaks(properties.maxFailures());
  }

  void add(MethodCalls calls) {
    LeaderOnlyMethod method = calls.method();
    if (methods.put(method, calls) == null && method.listener().isPresent()) {
      LOG.log(
          Level.WARNING,
          "{0} has @{1} and @LeaderOnly: a standby receives its share of the messages and drops"
              + " them. Remove @LeaderOnly, and bind the container to the election with a"
              + " LeaderLifecycle bean.",
          method.name(),
          method.listener().get());
    }
  }

  void add(BoundComponent component) {
    components.add(component);
  }

  List<BoundComponent> components() {
    return components;
  }

  @Override
  public List<WorkProblem> problems(long nowNanos) {
    List<WorkProblem> problems = new ArrayList<>(events.problems(nowNanos));
    components.forEach(it -> it.findProblem(nowNanos).ifPresent(problems::add));
    if (isBlockedByDrain(nowNanos)) {
      working().map(this::slowDrain).forEach(problems::add);
    }
    return problems;
  }

  /** After the stop signal no call starts here, and no other replica can be elected yet. */
  private boolean isBlockedByDrain(long nowNanos) {
    return campaign.stream()
        .flatMapToLong(ElectionCampaign::drainStartNanos)
        .filter(start -> nowNanos - start > SLOW_DRAIN_NANOS)
        .anyMatch(start -> lastSkipNanos - start > 0 || !components.isEmpty());
  }

  private WorkProblem slowDrain(LeaderOnlyMethod method) {
    String cause =
        "%s is still running over a minute after its stop signal, and the election's other work runs nowhere until it returns. Make it check the stop signal, or give it its own election.";
    return new WorkProblem(WorkProblem.Kind.SLOW, election, cause.formatted(method.name()));
  }

  private Stream<LeaderOnlyMethod> working() {
    return methods.values().stream().filter(MethodCalls::isWorking).map(MethodCalls::method);
  }

  SkippedCalls skippedCalls() {
    return skippedCalls;
  }

  boolean hasListener() {
    return methods.keySet().stream().anyMatch(it -> it.listener().isPresent());
  }

  /** Whether this replica is a candidate now. */
  boolean campaigns() {
    return campaign.isPresent() && mayCampaign.getAsBoolean();
  }

  /** Whether it is a candidate, or may become one when the replica is switched on. */
  boolean keepsSkippedCalls() {
    return campaign.isPresent() || stopped || !mayCampaign.getAsBoolean();
  }

  /** Reads the switch under the lock, so that a start cannot overtake the stop that follows it. */
  synchronized void start(Environment shared) {
    if (environment.isPresent() || suspended.isPresent() || !mayCampaign.getAsBoolean()) {
      return;
    }
    environment = Optional.of(shared);
    stopped = false;
    campaign = Optional.empty();
    if (called || !isGuest()) {
      campaign();
    }
    List<String> unscheduled = names(Schedule.OFF);
    if (!unscheduled.isEmpty()) {
      LOG.log(
          Level.INFO,
          isGuest()
              ? "Not campaigning for election ''{0}'': this replica does not schedule {1}"
              : "While this replica leads election ''{0}'', no replica runs {1}: it is not"
                  + " scheduled here. If it should run elsewhere, give it its own election.",
          election,
          String.join(", ", unscheduled));
    }
  }

  /** Whether the election has scheduled methods, but this replica has no work for it. */
  private boolean isGuest() {
    return !names(Schedule.OFF).isEmpty() && names(Schedule.ON).isEmpty() && components.isEmpty();
  }

  private List<String> names(Schedule schedule) {
    return methods.keySet().stream()
        .filter(it -> it.schedule() == schedule)
        .map(LeaderOnlyMethod::name)
        .sorted()
        .toList();
  }

  private synchronized void campaign() {
    if (campaign.isEmpty()) {
      environment.ifPresent(this::startCampaign);
    }
  }

  private synchronized void startCampaign(Environment shared) {
    ElectionCampaign next =
        new ElectionCampaign(
            shared, election, events, answer, isGuest(), skippedCalls::catchUp, components);
    answer.expect();
    if (!mustRejoin) {
      next.start();
    }
    campaign = Optional.of(next);
    if (mustRejoin) {
      // A method from before the stop may still be running.
      var unused = left.thenRun(() -> rejoin(next, shared.timer()));
    }
    var unused = next.denial().thenRun(() -> retryLater(next, shared.timer()));
  }

  /** A closed candidacy keeps its name until the coordinator has confirmed that it has left. */
  private synchronized void rejoin(ElectionCampaign next, ScheduledExecutorService timer) {
    if (environment.isPresent() && campaign.equals(Optional.of(next))) {
      try {
        next.start();
        mustRejoin = false;
      } catch (RejectedException e) {
        LOG.log(Level.DEBUG, "Cannot rejoin election '" + election + "' yet", e);
        var unused = timer.schedule(() -> rejoin(next, timer), 1, TimeUnit.SECONDS);
      }
    }
  }

  /** A new credential takes effect without a restart. */
  private void retryLater(ElectionCampaign denied, ScheduledExecutorService timer) {
    var unused = timer.schedule(() -> replace(denied), DENIED_RETRY_SECONDS, TimeUnit.SECONDS);
  }

  private synchronized void replace(ElectionCampaign denied) {
    if (environment.isPresent() && campaign.equals(Optional.of(denied))) {
      startCampaign(environment.get());
    }
  }

  /** Whether this replica's credential lacks the permission to lead the election. */
  boolean isDenied() {
    return campaign.filter(it -> it.denial().isDone()).isPresent();
  }

  /**
   * Leaves the election. Idempotent.
   *
   * @return completes when running methods have returned and the election is released
   */
  synchronized CompletableFuture<Void> stop(String why) {
    suspended = Optional.empty();
    stopped = true;
    leave(why);
    answer.answer();
    return left;
  }

  private void leave(String why) {
    if (environment.isPresent()) {
      environment = Optional.empty();
      stopped = true;
      if (campaign.isPresent() && !mustRejoin) {
        left = campaign.get().stop(why);
        mustRejoin = true;
      }
      answer.answer();
    }
  }

  @Override
  public synchronized void setSuspended(boolean isSuspended) {
    if (!isSuspended) {
      Optional<Environment> shared = suspended;
      suspended = Optional.empty();
      shared.ifPresent(this::start);
    } else if (environment.isPresent()) {
      suspended = environment;
      leave("an abandoned call blocks the scheduler");
    }
  }

  boolean isSuspended() {
    return suspended.isPresent();
  }

  @Override
  public boolean isHeld() {
    return findLeadership().filter(it -> !it.remaining().isZero()).isPresent();
  }

  @Override
  public CompletionStage<Boolean> isVacant(Coordinator coordinator) {
    return coordinator
        .elections()
        .find(new ElectionName(election), Freshness.LINEARIZABLE)
        .thenApply(
            read ->
                !isGuest()
                    && read.value().stream()
                        .noneMatch(
                            it ->
                                it.view().conditions().paused()
                                    || (it.view().holder().isPresent() && !it.isOverdue())));
  }

  @Override
  public void publishError(Optional<String> error) {
    campaign.ifPresent(it -> it.publishError(error));
  }

  /** The leadership under which methods may run now. */
  Optional<Leadership> findLeadership() {
    return campaign.flatMap(ElectionCampaign::findLeadership);
  }

  /** The same for a call, which waits if the election's answer is still to come. */
  Optional<Leadership> awaitLeadership(LeaderOnlyMethod method) {
    if (!mayCampaign.getAsBoolean()) {
      return Optional.empty();
    }
    if (isSuspended() && method.schedule() == Schedule.ON && left.isDone()) {
      // The scheduler runs again, and no other replica may have taken this call.
      setSuspended(false);
    }
    if (campaign.isEmpty()) {
      called = true;
      campaign();
    }
    boolean isStarting = environment.isEmpty() && Thread.currentThread().equals(startupThread);
    if (!isStarting && !ElectionCampaign.isInListener()) {
      answer.await();
    }
    return findLeadership();
  }

  void succeeded(LeaderOnlyMethod method) {
    failures.succeeded(method.name());
    postponed.remove(method);
    reported.remove(method.name());
  }

  void failed(LeaderOnlyMethod method, Leadership leadership) {
    if (method.isJob()
        && leadership.stopSignal().cause().isEmpty()
        && failures.failed(method.name(), System.nanoTime())) {
      long nowNanos = System.nanoTime();
      DueHandOver due = new DueHandOver(method, leadership, nowNanos);
      campaign.ifPresent(it -> handOver(it, postponed.getOrDefault(method, due), nowNanos));
    }
  }

  /** The method that failed may not be called again for hours. */
  @Override
  public void check(long nowNanos) {
    postponed.values().removeIf(it -> it.leadership().stopSignal().cause().isPresent());
    postponed.values().forEach(due -> campaign.ifPresent(it -> handOver(it, due, nowNanos)));
  }

  /** A hand-over would stop the failing method until the others return, even if it recovers. */
  private boolean postpone(DueHandOver due, long nowNanos) {
    Optional<LeaderOnlyMethod> other = working().filter(it -> !it.equals(due.method())).findAny();
    if (other.isEmpty() || nowNanos - due.sinceNanos() >= MAX_POSTPONEMENT_NANOS) {
      postponed.remove(due.method());
      return false;
    }
    if (postponed.putIfAbsent(due.method(), due) == null) {
      LOG.log(
          Level.INFO,
          "{0} keeps failing. The hand-over of election ''{1}'' waits up to 5 min for {2}.",
          due.method().name(),
          election,
          other.get().name());
    }
    return true;
  }

  private void handOver(ElectionCampaign leading, DueHandOver due, long nowNanos) {
    LeaderOnlyMethod method = due.method();
    if (leading.health() != CoordinatorHealth.State.AVAILABLE) {
      // Nobody could be elected, and this leadership may outlast the outage (L-11).
      postponed.putIfAbsent(method, due);
      return;
    }
    leading.seekSuccessor(
        successor -> {
          if (!failures.isOverLimit(method.name())) {
            // It has succeeded while the successor was sought.
            postponed.remove(method);
          } else if (!postpone(due, nowNanos)
              && failures.handOver(method.name(), System.nanoTime())) {
            LOG.log(
                Level.WARNING,
                "{0} failed at least {1} times in a row (incumbent.max-failures). Handing election"
                    + " ''{2}'' over to {3}.",
                method.name(),
                properties.maxFailures(),
                election,
                successor);
            leading.deferPreference(failures.backoff(method.name()));
            leading.handOver(successor);
          }
        });
  }

  /** A skipped call is routine on a standby, and a warning if it may have run nowhere. */
  void skipped(LeaderOnlyMethod method) {
    lastSkipNanos = System.nanoTime();
    Optional<String> problem = findProblem();
    if (problem.isEmpty()) {
      reported.remove(method.name());
      LOG.log(Level.DEBUG, "Skipped {0}, because this replica is not the leader", method.name());
    } else if (reported.add(method.name())) {
      LOG.log(Level.WARNING, "{0} did not run, because {1}", method.name(), problem.get());
    }
  }

  private Optional<String> findProblem() {
    if (stopped || !mayCampaign.getAsBoolean() || ElectionCampaign.isInListener()) {
      return Optional.empty();
    }
    Optional<ElectionCampaign> current = campaign;
    if (current.isEmpty()) {
      return Optional.of(
          "it was called before the application had started. Call it from an ApplicationRunner or"
              + " a listener of ApplicationReadyEvent.");
    }
    if (current.get().denial().isDone()) {
      return Optional.of(
          "this replica may not lead its election: " + current.get().denial().join());
    }
    if (current.get().health() != CoordinatorHealth.State.AVAILABLE) {
      return Optional.of("the coordinator is unavailable. It may not have run in any replica.");
    }
    return answer.isAnswered()
        ? Optional.empty()
        : Optional.of(
            "election '"
                + election
                + "' had no working leader within incumbent.startup-wait. It may not have run in"
                + " any replica.");
  }
}
