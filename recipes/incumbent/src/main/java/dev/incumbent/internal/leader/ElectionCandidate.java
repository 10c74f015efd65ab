package dev.incumbent.internal.leader;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.error.RejectedException;
import dev.incumbent.internal.Misuses;
import dev.incumbent.internal.leader.CandidateProtocol.Action;
import dev.incumbent.internal.leader.CandidateProtocol.Event;
import dev.incumbent.internal.leader.CandidateProtocol.State;
import dev.incumbent.internal.leader.ElectionCampaign.Environment;
import dev.incumbent.internal.leader.HandOverPolicy.DueHandOver;
import dev.incumbent.internal.leader.LeaderFramework.LeaderComponent;
import dev.incumbent.internal.leader.LeaderFramework.LeaderEvents;
import dev.incumbent.internal.leader.LeaderOnlyMethod.CatchUp;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * This replica's part in one election. {@link CandidateProtocol} decides when it campaigns, and
 * {@link HandOverPolicy} when failures make it hand over. This class passes them the events,
 * performs their decisions, and reports calls that may have run nowhere.
 *
 * <p>Threads: thread-safe. Its monitor covers each event of the protocol with its actions, and a
 * leader's calls never take it. The policy has its own, under which nothing else runs.
 */
public final class ElectionCandidate implements WorkWatch.Duty {

  /** Shorter than the time for which the client's health reports a denial. */
  private static final long DENIED_RETRY_SECONDS = 30;

  private static final long SLOW_DRAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final String NOT_CAMPAIGNING =
      "Not campaigning for election ''{0}'': this replica does not schedule {1}";
  private static final String NOT_SCHEDULED =
      "While this replica leads election ''{0}'', no replica runs {1}: it is not scheduled here. If it should run elsewhere, give it its own election.";
  private static final String SLOW_DRAIN =
      "%s is still running over a minute after its stop signal, and the election's other work runs nowhere until it returns. Make it check the stop signal, or give it its own election.";
  private static final String TOO_EARLY =
      "%s did not run, because it was called before the application had started. Call it from %s.";
  private static final String POSTPONING =
      "{0} keeps failing. The hand-over of election ''{1}'' waits up to 5 min for {2}.";
  private static final String HANDING_OVER =
      "{0} failed at least {1} times in a row (incumbent.max-failures). Handing election ''{2}'' over to {3}.";

  private final String election;
  private final LeaderFramework framework;
  private final Misuses misuses;
  private final Logger log;
  private final PendingAnswer answer;
  private final CandidateProtocol protocol;
  private final HandOverPolicy handOvers;
  private final SkippedCalls skippedCalls;
  private final TickRecords ticks;
  private final LeaderEvents events;
  private final Map<LeaderOnlyMethod, MethodCalls> methods = new ConcurrentHashMap<>();
  private final List<LeaderComponent> components = new CopyOnWriteArrayList<>();

  /** Methods whose skipped call was logged since this replica last knew of a leader. */
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  /** The thread that creates the beans cannot wait for what it has yet to start. */
  private final Thread startupThread = Thread.currentThread();

  /** From the latest start that the protocol awaited. */
  private volatile Optional<Environment> environment = Optional.empty();

  /** The latest campaign. It stays after a stop, because its methods may still be running. */
  private volatile Optional<ElectionCampaign> campaign = Optional.empty();

  /** Completes when the campaign that was stopped last has left the election. */
  private volatile CompletableFuture<Void> left = CompletableFuture.completedFuture(null);

  private volatile long lastSkipNanos = System.nanoTime();

  ElectionCandidate(
      String election, LeaderFramework framework, Misuses misuses, SkippedCalls skippedCalls) {
    this.election = election;
    this.framework = framework;
    this.misuses = misuses;
    this.skippedCalls = skippedCalls;
    log = misuses.log();
    ticks = new TickRecords(skippedCalls, framework::now, this::findRecords, this::catchUp, log);
    events = framework.newEvents();
    answer = new PendingAnswer(framework.startupWait());
    protocol = new CandidateProtocol(framework.mayCampaign());
    handOvers = new HandOverPolicy(framework.maxFailures());
  }

  void add(MethodCalls calls) {
    methods.put(calls.method(), calls);
    ticks.add(calls.method());
  }

  public void add(LeaderComponent component) {
    components.add(component);
  }

  public List<LeaderComponent> components() {
    return components;
  }

  @Override
  public List<WorkProblem> problems(long nowNanos) {
    List<WorkProblem> problems = new ArrayList<>(events.problems(nowNanos));
    components.forEach(it -> it.findProblem(nowNanos).ifPresent(problems::add));
    if (isBlockedByDrain(nowNanos)) {
      Stream<String> causes = working().map(it -> SLOW_DRAIN.formatted(it.name()));
      causes.forEach(it -> problems.add(new WorkProblem(WorkProblem.Kind.SLOW, election, it)));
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

  private Stream<LeaderOnlyMethod> working() {
    return methods.values().stream().filter(MethodCalls::isWorking).map(MethodCalls::method);
  }

  SkippedCalls skippedCalls() {
    return skippedCalls;
  }

  TickRecords ticks() {
    return ticks;
  }

  private Optional<Elections> findRecords() {
    return campaign.flatMap(ElectionCampaign::findRecords);
  }

  private void catchUp() {
    skippedCalls.catchUp();
    findLeadership().ifPresent(ticks::catchUp);
  }

  /**
   * For a call that was just kept: this replica may have been elected since that call looked. One
   * that is draining would skip and keep the call again, in a loop.
   */
  void catchUpUnless(Optional<Leadership> known) {
    if (framework.mayCampaign()
        && findLeadership().filter(it -> !known.equals(Optional.of(it))).isPresent()) {
      catchUp();
    }
  }

  boolean isStartupThread() {
    return Thread.currentThread().equals(startupThread);
  }

  public boolean hasListener() {
    return methods.keySet().stream().anyMatch(it -> it.listener().isPresent());
  }

  /** Whether this replica is a candidate now. */
  public boolean campaigns() {
    return campaign.isPresent() && framework.mayCampaign() && !isSuspended();
  }

  /** Whether it is a candidate, or may become one when the replica is switched on. */
  boolean keepsSkippedCalls() {
    return isOutOfService() || protocol.state() == State.REJOINING || campaign.isPresent();
  }

  private boolean isOutOfService() {
    State state = protocol.state();
    return state == State.STOPPED || state == State.SUSPENDED || !framework.mayCampaign();
  }

  /** Whether this replica is to campaign for the election, and not only as a guest. */
  boolean isRegular() {
    return framework.mayCampaign() && !isGuest();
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

  synchronized void start(Environment shared) {
    if (protocol.awaitsStart()) {
      environment = Optional.of(shared);
    }
    handle(Event.START);
  }

  /**
   * Leaves the election. Idempotent.
   *
   * @return completes when running methods have returned and the election is released
   */
  public synchronized CompletableFuture<Void> stop(String why) {
    handle(Event.STOP, why);
    return left;
  }

  @Override
  public void setSuspended(boolean isSuspended) {
    handle(isSuspended ? Event.SUSPEND : Event.RESUME, "an abandoned call blocks the scheduler");
  }

  private void handle(Event event) {
    handle(event, "");
  }

  /** Reads the switch under the lock, so that a start cannot overtake the stop that follows it. */
  private synchronized void handle(Event event, String whyLeave) {
    for (Action action : protocol.on(event, framework.mayCampaign(), isGuest())) {
      switch (action) {
        case OPEN -> open();
        case JOIN -> join(newCampaign(environment.orElseThrow()));
        case AWAIT_LEFT -> awaitLeft(newCampaign(environment.orElseThrow()));
        case REJOIN -> rejoin(campaign.orElseThrow());
        case LEAVE -> left = campaign.orElseThrow().stop(whyLeave);
        case ANSWER -> answer.answer();
      }
    }
  }

  /** Drops a late event for a campaign that has been replaced. */
  private synchronized void handleFor(ElectionCampaign target, Event event) {
    if (campaign.equals(Optional.of(target))) {
      handle(event);
    }
  }

  private void handleLater(ElectionCampaign target, Event event, long seconds) {
    ScheduledExecutorService timer = environment.orElseThrow().timer();
    var _ = timer.schedule(() -> handleFor(target, event), seconds, TimeUnit.SECONDS);
  }

  private void open() {
    campaign = Optional.empty();
    String unscheduled = String.join(", ", names(Schedule.OFF));
    if (!unscheduled.isEmpty()) {
      log.log(Level.INFO, isGuest() ? NOT_CAMPAIGNING : NOT_SCHEDULED, election, unscheduled);
    }
  }

  private ElectionCampaign newCampaign(Environment shared) {
    answer.expect();
    return new ElectionCampaign(
        shared, election, events, answer, isGuest(), this::catchUp, components);
  }

  private void join(ElectionCampaign next) {
    next.start();
    campaign = Optional.of(next);
    handle(Event.JOINED);
    var _ = next.denial().thenRun(() -> handleLater(next, Event.DENIED, DENIED_RETRY_SECONDS));
  }

  private void awaitLeft(ElectionCampaign next) {
    campaign = Optional.of(next);
    var _ = left.thenRun(() -> handleFor(next, Event.LEFT));
  }

  /** A closed candidacy keeps its name until the coordinator has confirmed that it has left. */
  private void rejoin(ElectionCampaign next) {
    try {
      join(next);
    } catch (RejectedException e) {
      log.log(Level.DEBUG, "Cannot rejoin election '" + election + "' yet", e);
      handleLater(next, Event.LEFT, 1);
    }
  }

  /** Whether this replica's credential lacks the permission to lead the election. */
  public boolean isDenied() {
    return campaign.filter(it -> it.denial().isDone()).isPresent();
  }

  /** This replica's role, as the health checks show it. */
  public String role(boolean isConnected) {
    if (isHeld()) {
      return "leading";
    }
    if (!campaigns()) {
      return "not campaigning";
    }
    return isDenied() ? "denied" : isConnected ? "standby" : "cut off";
  }

  public boolean isSuspended() {
    return protocol.state() == State.SUSPENDED;
  }

  @Override
  public boolean isHeld() {
    return findLeadership().filter(it -> !it.remaining().isZero()).isPresent();
  }

  @Override
  public CompletionStage<Boolean> isVacant(Coordinator coordinator) {
    var read = coordinator.elections().find(new ElectionName(election), Freshness.LINEARIZABLE);
    Predicate<Listed> isPausedOrLed =
        it ->
            it.view().conditions().paused() || (it.view().holder().isPresent() && !it.isOverdue());
    return read.thenApply(it -> !isGuest() && it.value().filter(isPausedOrLed).isEmpty());
  }

  @Override
  public void publishError(Optional<String> error) {
    campaign.ifPresent(it -> it.publishError(error));
  }

  /** The leadership under which methods may run now. */
  public Optional<Leadership> findLeadership() {
    return campaign.flatMap(ElectionCampaign::findLeadership);
  }

  /** The same for a call, which waits if the election's answer is still to come. */
  Optional<Leadership> awaitLeadership(LeaderOnlyMethod method) {
    if (!framework.mayCampaign()) {
      return Optional.empty();
    }
    if (isSuspended() && method.schedule() == Schedule.ON && left.isDone()) {
      // The scheduler runs again, and no other replica may have taken this call.
      handle(Event.RESUME);
    }
    if (campaign.isEmpty()) {
      handle(Event.CALL);
    }
    boolean isStarting = protocol.awaitsStart() && isStartupThread();
    if (!isStarting && !ElectionCampaign.isInListener()) {
      campaign.ifPresent(ElectionCampaign::awaitBegin);
      answer.await();
    }
    return findLeadership();
  }

  void succeeded(LeaderOnlyMethod method) {
    synchronized (handOvers) {
      handOvers.succeeded(method.name());
    }
    reported.remove(method.name());
  }

  void failed(LeaderOnlyMethod method, Leadership leadership) {
    long nowNanos = System.nanoTime();
    boolean counts = method.isJob() && leadership.stopSignal().cause().isEmpty();
    if (counts && decide(it -> it.failed(method.name(), nowNanos))) {
      DueHandOver due = new DueHandOver(method, leadership.token(), nowNanos);
      campaign.ifPresent(it -> seekSuccessor(it, due, nowNanos));
    }
  }

  /** The method that failed may not be called again for hours. */
  @Override
  public void check(long nowNanos) {
    var token =
        findLeadership().filter(it -> it.stopSignal().cause().isEmpty()).map(Leadership::token);
    decide(it -> it.retainPostponed(token))
        .forEach(due -> campaign.ifPresent(it -> seekSuccessor(it, due, nowNanos)));
  }

  private void seekSuccessor(ElectionCampaign leading, DueHandOver due, long nowNanos) {
    if (leading.health() == CoordinatorHealth.State.AVAILABLE) {
      leading.seekSuccessor(successor -> handOver(leading, due, successor, nowNanos));
    } else {
      // Nobody could be elected, and this leadership may outlast the outage (L-11).
      var _ = decide(it -> it.postpone(due));
    }
  }

  private void handOver(
      ElectionCampaign leading, DueHandOver due, CandidateName successor, long nowNanos) {
    String job = due.method().name();
    Optional<LeaderOnlyMethod> other = working().filter(it -> !it.equals(due.method())).findAny();
    if (other.isPresent() && decide(it -> it.mayWait(job, nowNanos))) {
      if (decide(it -> it.postpone(due))) {
        log.log(Level.INFO, POSTPONING, job, election, other.get().name());
      }
    } else if (decide(it -> it.handOver(job, System.nanoTime()))) {
      log.log(Level.WARNING, HANDING_OVER, job, framework.maxFailures(), election, successor);
      leading.deferPreference(decide(it -> it.backoff(job)));
      leading.handOver(successor);
    }
  }

  private <T> T decide(Function<HandOverPolicy, T> decision) {
    synchronized (handOvers) {
      return decision.apply(handOvers);
    }
  }

  /** A skipped call is routine on a standby, and a warning if it may have run nowhere. */
  void skipped(LeaderOnlyMethod method, boolean isListener) {
    lastSkipNanos = System.nanoTime();
    boolean isExpected = isOutOfService() || ElectionCampaign.isInListener();
    if (!isExpected && environment.isEmpty()) {
      reportEarlyCall(method, isListener);
      return;
    }
    Optional<String> problem = campaign.filter(_ -> !isExpected).flatMap(this::findProblem);
    if (problem.isEmpty()) {
      reported.remove(method.name());
      log.log(Level.DEBUG, "Skipped {0}, because this replica is not the leader", method.name());
    } else if (reported.add(method.name())) {
      log.log(Level.WARNING, "{0} did not run, because {1}", method.name(), problem.get());
    }
  }

  /**
   * Every replica loses the startup thread's call. Another thread has only met a slow start, and a
   * listener of many events may not need the early ones.
   */
  private void reportEarlyCall(LeaderOnlyMethod method, boolean isListener) {
    String message = TOO_EARLY.formatted(method.name(), framework.startupHooks());
    if (!isStartupThread() || method.catchUp() != CatchUp.NEVER) {
      misuses.warnOnce(log, message);
    } else if (isListener || method.schedule() != Schedule.NONE) {
      misuses.report(election, message);
    } else {
      throw framework.notLeading(message);
    }
  }

  private Optional<String> findProblem(ElectionCampaign current) {
    if (current.denial().isDone()) {
      return Optional.of("this replica may not lead its election: " + current.denial().join());
    }
    if (current.health() != CoordinatorHealth.State.AVAILABLE) {
      return Optional.of("the coordinator is unavailable. It may not have run in any replica.");
    }
    String late =
        "election '%s' had no working leader within incumbent.startup-wait. It may not have run in any replica.";
    return answer.isAnswered() ? Optional.empty() : Optional.of(late.formatted(election));
  }
}
