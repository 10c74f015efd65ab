package dev.incumbent.internal.leader;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.LeadershipListener;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Preference;
import dev.incumbent.election.internal.Successors;
import dev.incumbent.error.PermissionDeniedException;
import dev.incumbent.internal.Misuses;
import dev.incumbent.internal.PreferenceWait;
import dev.incumbent.internal.SelfStopping;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.internal.leader.LeaderFramework.LeaderComponent;
import dev.incumbent.internal.leader.LeaderFramework.LeaderEvents;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One candidacy of this replica, from a start of the application to its stop. It holds each
 * leadership without a thread; {@code @LeaderOnly} methods run under it in the meantime.
 *
 * <p>A <em>guest</em> campaigns only because a scheduled method was called directly in a replica
 * that does not schedule it. It has the lowest priority, and hands over to any other candidate.
 *
 * <p>Threads: thread-safe; no user code runs under its lock.
 */
final class ElectionCampaign implements AsyncLeaderTask, SelfStopping {
  private static final int GUEST_PRIORITY = -CampaignConfig.MAX_PRIORITY;
  private static final long POLL_MILLIS = 100;
  private static final long SLOW_POLL_MILLIS = 1_000;
  private static final long BEGIN_MILLIS = 1_000;

  /** Lets other jobs that were due in the same second as a failed one start first. */
  private static final long HAND_OVER_DELAY_MILLIS = 250;

  private static final String OTHER_APPLICATION =
      "Election '%s' of application '%s' is also used by application '%s', so its work runs in only one of them. Unless one is taking over from the other, rename one of the elections.";

  private static final ThreadLocal<Boolean> IN_LISTENER = new ThreadLocal<>();

  /** What a campaign needs from the application. */
  record Environment(
      Incumbent incumbent,
      LeadOptions options,
      ElectionOwners owners,
      Misuses misuses,
      ScheduledExecutorService timer) {}

  private final Environment environment;
  private final Logger log;
  private final String election;
  private final LeaderEvents events;
  private final PendingAnswer answer;
  private final boolean isGuest;
  private final Runnable onLeading;
  private final List<LeaderComponent> components;
  private final RenewalDetector renewals = new RenewalDetector();
  private final AtomicBoolean seeksSuccessor = new AtomicBoolean();
  private final CompletableFuture<Candidacy> candidacy = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /** From the grant until its methods have returned. */
  private volatile Optional<StoppableLeadership> held = Optional.empty();

  /** The same, once the listeners of its start have returned. */
  private volatile Optional<Leadership> announced = Optional.empty();

  private volatile Optional<CandidateName> name = Optional.empty();
  private volatile boolean stopping;
  private volatile boolean hasOwnMetadata;
  private volatile boolean survivesOutages;
  private volatile CompletableFuture<Bytes> published;
  private final CompletableFuture<String> denial = new CompletableFuture<>();

  /**
   * @param onLeading runs whenever methods can run under a new leadership, and must not block
   */
  ElectionCampaign(
      Environment environment,
      String election,
      LeaderEvents events,
      PendingAnswer answer,
      boolean isGuest,
      Runnable onLeading,
      List<LeaderComponent> components) {
    this.components = components;
    this.onLeading = onLeading;
    this.environment = environment;
    log = environment.misuses().log();
    this.election = election;
    this.events = events;
    this.answer = answer;
    this.isGuest = isGuest;
    published = CompletableFuture.completedFuture(metadata(Optional.empty()));
  }

  private Bytes metadata(Optional<String> error) {
    return ServiceErrors.metadata(error, environment.owners().application());
  }

  /** Whether this thread runs a listener of a leadership's start, which holds up an answer. */
  static boolean isInListener() {
    return IN_LISTENER.get() != null;
  }

  void start() {
    LeadOptions options = environment.options().campaign(this::noteConfig);
    Candidacy started =
        environment
            .incumbent()
            .leadAsync(election, isGuest ? options.priority(GUEST_PRIORITY) : options, this);
    candidacy.complete(started);
    var _ = started.finished().thenRun(this::finished).exceptionally(this::denied);
    pollLater(Freshness.STALE);
  }

  private CampaignConfig.Builder noteConfig(CampaignConfig.Builder config) {
    CampaignConfig chosen = config.build();
    if (name.isEmpty() && !isGuest) {
      chosen.preference().ifPresent(it -> logWait(chosen.priority(), it));
    }
    name = Optional.of(chosen.candidate());
    survivesOutages = !chosen.maxOutage().isZero();
    hasOwnMetadata = chosen.metadata().length() > 0;
    return hasOwnMetadata ? config : config.metadata(metadata(Optional.empty()));
  }

  private void logWait(int priority, Preference preference) {
    String wait =
        PreferenceWait.describe(
            priority, preference, "incumbent.prefer-after", "incumbent.prefer-interval");
    log.log(Level.INFO, "In election ''{0}'', this replica {1}.", election, wait);
  }

  private void finished() {
    if (!stopping && health() != CoordinatorHealth.State.CLOSED) {
      stopping = true;
      answer.answer();
      String cause =
          "This replica has left election '%s', and its @LeaderOnly methods will not run here again. Remove onlyIfVacant() and finishAfterLoss() from the LeadOptions bean.";
      environment.misuses().warnOnce(log, cause.formatted(election));
    }
  }

  /** Only a missing permission fails a candidacy, and {@link Incumbent} has logged it. */
  private @Nullable Void denied(Throwable failure) {
    if (failure.getCause() instanceof PermissionDeniedException cause) {
      stopping = true;
      denial.complete(String.valueOf(cause.getMessage()));
      answer.answer();
    }
    return null;
  }

  /** Completes with the reason if this campaign ends because a permission is missing. */
  CompletableFuture<String> denial() {
    return denial;
  }

  CoordinatorHealth.State health() {
    return environment.incumbent().coordinator().health().state();
  }

  Optional<Leadership> findLeadership() {
    return announced;
  }

  /**
   * The client shows a leadership shortly before it calls {@link #begin}. A caller that has seen
   * it, such as a test, must not be skipped.
   */
  void awaitBegin() {
    for (int millis = 0; millis < BEGIN_MILLIS && isAboutToBegin(); millis++) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  private boolean isAboutToBegin() {
    return held.isEmpty()
        && !stopping
        && candidacy.isDone()
        && candidacy.join().findLeadership().filter(it -> !it.stopSignal().isSet()).isPresent();
  }

  /** Where cron ticks are recorded. A leader that survives outages must not depend on that. */
  Optional<Elections> findRecords() {
    return Optional.of(environment.incumbent().coordinator().elections())
        .filter(_ -> !survivesOutages);
  }

  /** The time of the stop signal, while the leadership waits for its running calls. */
  LongStream drainStartNanos() {
    return held.stream().flatMapToLong(it -> it.stoppedNanos().stream());
  }

  @Override
  public CompletionStage<?> begin(Leadership granted) throws Exception {
    StoppableLeadership leadership = new StoppableLeadership(granted);
    synchronized (this) {
      if (stopping) {
        return CompletableFuture.completedStage(granted);
      }
      // In this order, for awaitBegin().
      answer.expect();
      held = Optional.of(leadership);
    }
    IN_LISTENER.set(true);
    try {
      announced =
          CurrentLeadership.call(
              leadership,
              () -> {
                events.started(election, leadership);
                return Optional.of(leadership);
              });
    } finally {
      IN_LISTENER.remove();
      answer.answer();
    }
    // On another thread: a TaskDecorator must not pass this one's leadership on.
    later(0, onLeading);
    // When this completes, the client keeps renewing until the running calls have returned (S-5).
    return components.isEmpty()
        ? leadership.stopSignal().asStage()
        : CompletableFuture.allOf(
            components.stream()
                .map(it -> it.lead(leadership, environment.timer()))
                .toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public void ended(Leadership granted, EndReason reason) {
    announced = Optional.empty();
    try {
      held.ifPresent(it -> events.ended(election, it, reason));
    } finally {
      synchronized (this) {
        held = Optional.empty();
        if (stopping) {
          closeAfterListeners(granted);
        }
      }
    }
  }

  /**
   * Leaves the election: immediately if no method is running, otherwise when the last one returns.
   *
   * @return completes when it has left
   */
  CompletableFuture<Void> stop(String why) {
    Optional<StoppableLeadership> leadership;
    synchronized (this) {
      stopping = true;
      leadership = held;
    }
    leadership.ifPresentOrElse(it -> it.stop(why), this::close);
    return closed;
  }

  /** They are notified after {@link #ended}, and a shutdown that overtook them would log no end. */
  private void closeAfterListeners(Leadership granted) {
    LeadershipListener last =
        new LeadershipListener() {
          @Override
          public void ended(Leadership leadership, EndReason reason) {
            if (leadership.grant().equals(granted.grant())) {
              close();
            }
          }
        };
    var _ = closed.thenRun(environment.incumbent().observe(last)::close);
  }

  /** On its own thread, because it waits for the coordinator. */
  private void close() {
    var _ =
        candidacy
            .thenAcceptAsync(Candidacy::close, work -> Daemon.start("incumbent-close", work))
            .whenComplete((_, _) -> closed.complete(null));
  }

  /** Until the first answer, and for as long as a guest campaigns. */
  private void pollLater(Freshness freshness) {
    if (!stopping && (isGuest || !answer.isAnswered())) {
      boolean isUrgent = held.isPresent() || answer.isAwaited();
      later(isUrgent ? POLL_MILLIS : SLOW_POLL_MILLIS, () -> poll(freshness));
    }
  }

  private void poll(Freshness freshness) {
    long askedNanos = System.nanoTime();
    read(
        freshness,
        read -> {
          read.ifPresent(it -> polled(it, askedNanos));
          // In the built-in cluster, only the Raft leader knows how much of a lease is left.
          boolean needsLease =
              !answer.isAnswered()
                  && read.filter(it -> it.view().holder().isPresent())
                      .filter(it -> it.leaseLeftMillis() < 0 || freshness != Freshness.STALE)
                      .isPresent();
          pollLater(needsLease ? Freshness.LINEARIZABLE : Freshness.STALE);
        });
  }

  private void polled(Listed read, long askedNanos) {
    boolean isStandby =
        renewals.showsRenewal(read, askedNanos, System.nanoTime()) && isHeldByAnother(read.view());
    synchronized (this) {
      if (isStandby && held.isEmpty()) {
        answer.answer();
      }
    }
    if (isGuest) {
      findSuccessor(read).ifPresent(this::handOver);
    }
    warnOfOtherApplications(read.view());
  }

  /** Of two applications, the one that does not lead polls until it has seen the other. */
  private void warnOfOtherApplications(ElectionView view) {
    Stream.concat(
            view.holder().stream().map(ElectionView.Holder::metadata),
            view.queue().stream().map(ElectionView.Waiting::metadata))
        .flatMap(it -> environment.owners().findOther(it).stream())
        .map(other ->
            OTHER_APPLICATION.formatted(election, environment.owners().application(), other))
        .forEach(environment.misuses()::warnOnce);
  }

  /**
   * This replica holds and renews an election before its work begins. Replicas can share a name.
   */
  private boolean isHeldByAnother(ElectionView view) {
    return !view.holder().map(ElectionView.Holder::candidate).equals(name)
        || (view.queue().stream().anyMatch(it -> name.equals(Optional.of(it.candidate())))
            && candidacy.join().findLeadership().isEmpty());
  }

  /** Passes the name of a waiting candidate to {@code action}, if there is one while this leads. */
  void seekSuccessor(Consumer<CandidateName> action) {
    if (seeksSuccessor.compareAndSet(false, true)) {
      Consumer<Optional<Listed>> found =
          read -> {
            read.flatMap(this::findSuccessor).ifPresent(action);
            seeksSuccessor.set(false);
          };
      later(HAND_OVER_DELAY_MILLIS, () -> read(Freshness.STALE, found));
    }
  }

  private Optional<CandidateName> findSuccessor(Listed read) {
    return announced.filter(it -> it.stopSignal().cause().isEmpty()).isEmpty()
        ? Optional.empty()
        : Successors.find(read.view());
  }

  /** If it fails, this replica keeps leading, and the cause for the hand-over asks again. */
  void handOver(CandidateName successor) {
    var _ = candidacy.thenCompose(it -> it.handOver(successor));
  }

  /** Called periodically by one thread, so an update that fails is repeated. */
  void publishError(Optional<String> error) {
    Bytes metadata = metadata(error);
    if (candidacy.isDone()
        && !hasOwnMetadata
        && !stopping
        && published.isDone()
        && (published.isCompletedExceptionally() || !published.join().equals(metadata))) {
      published = candidacy.thenCompose(it -> it.updateMetadata(metadata)).thenApply(_ -> metadata);
    }
  }

  void deferPreference(Duration delay) {
    var _ = candidacy.thenAccept(it -> it.deferPreference(delay));
  }

  /** A read that fails is empty; the client logs the outage. */
  private void read(Freshness freshness, Consumer<Optional<Listed>> reader) {
    var _ =
        environment
            .incumbent()
            .coordinator()
            .elections()
            .find(new ElectionName(election), freshness)
            .handle((read, _) -> read == null ? Optional.<Listed>empty() : read.value())
            .thenAccept(reader);
  }

  private void later(long millis, Runnable task) {
    var _ = environment.timer().schedule(task, millis, TimeUnit.MILLISECONDS);
  }
}
