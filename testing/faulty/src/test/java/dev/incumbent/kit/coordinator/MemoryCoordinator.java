package dev.incumbent.kit.coordinator;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorCapabilities;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.CoordinatorHealth.State;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.NodeReport;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.error.Failure;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.session.SessionId;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A client of {@link MemoryBackend}, correct unless the backend has a defect. */
final class MemoryCoordinator implements Coordinator {
  private static final AtomicLong SESSIONS = new AtomicLong();

  final MemoryConnection connection = new MemoryConnection();
  private final MemoryBackend backend;
  private final ClientConfig config;
  private final List<MemoryCandidacy> candidacies = new CopyOnWriteArrayList<>();
  private final Executor callbacks;
  private final Executor works;
  private final Object api = new Object();
  private final SessionId session = new SessionId(3, SESSIONS.incrementAndGet());
  private final MemoryStore store;
  private final MemoryReachability reachability;
  private final MemoryFencing fencing;
  private volatile MemoryLease lease;
  private volatile boolean closed;
  private volatile boolean left;
  private volatile boolean failed;

  MemoryCoordinator(MemoryBackend backend, ClientConfig config) {
    this.backend = backend;
    this.config = config;
    this.lease = newLease(backend.scheduler.nanos());
    this.callbacks =
        defect() == CoordinatorDefect.SIGNALS_BEHIND_CALLBACKS
            ? Daemons.single("memory-callback")
            : Daemons.POOL;
    this.works =
        defect() == CoordinatorDefect.RUNS_ALL_WORK_ON_ONE_THREAD
            ? Daemons.single("memory-work")
            : Daemons.POOL;
    this.store = new MemoryStore(this);
    this.reachability = new MemoryReachability(backend.scheduler, backend.defect);
    this.fencing = new MemoryFencing(backend.scheduler);
    backend.scheduler.enter(this::tick);
  }

  CoordinatorDefect defect() {
    return backend.defect;
  }

  MemoryBackend backend() {
    return backend;
  }

  SessionId session() {
    return session;
  }

  MemoryLease lease() {
    return lease;
  }

  MemoryFencing fencing() {
    return fencing;
  }

  String label() {
    return config.label();
  }

  Executor callbacks() {
    return callbacks;
  }

  long ttlNanos() {
    return config.timings().ttl().toNanos();
  }

  void run(Runnable runner) {
    works.execute(runner);
  }

  void fail() {
    failed = true;
  }

  /** Runs user code without a lock, unless the given defect is active. */
  void locked(CoordinatorDefect lockingDefect, Runnable userCode) {
    if (defect() == lockingDefect) {
      synchronized (api) {
        userCode.run();
      }
    } else {
      userCode.run();
    }
  }

  void lockedClaim(Fence fence, Claim claim) throws InterruptedException {
    if (defect() == CoordinatorDefect.LOCKS_THE_CLAIM) {
      synchronized (api) {
        fence.claim(claim);
      }
    } else {
      fence.claim(claim);
    }
  }

  /** Runs the client's own code, never user code, under the API lock. */
  <T> T locked(Supplier<T> own) {
    synchronized (api) {
      return own.get();
    }
  }

  /** Calls the backend as soon as it is reachable, retrying until the lease expires. */
  void callWhenReachable(Runnable call) {
    while (lease.remainingNanos() > 0) {
      try {
        connection.run(call);
        return;
      } catch (IncumbentException _) {
        LockSupport.parkNanos(1_000_000);
      }
    }
  }

  /** Returns whether the defect suppresses this call of {@code ended}. */
  boolean omitsEnded(MemoryLeadershipRunner runner, EndReason reason) {
    return switch (defect()) {
      case OMITS_ENDED_AFTER_A_RETURN ->
          !runner.leadership.wasStopped() && runner.thrown().isEmpty();
      case OMITS_ENDED_AFTER_A_THROW -> runner.thrown().isPresent();
      case OMITS_ENDED_WHEN_THE_CLIENT_CLOSES -> closed;
      case OMITS_ENDED_AFTER_A_LOSS -> reason == EndReason.LOST;
      default -> false;
    };
  }

  /** Simulates the death of the process, and returns the action that reconnects it. */
  Step kill() {
    Step reconnect = connection.cut();
    backend.lost(session);
    return reconnect;
  }

  private void tick() {
    long sentAt = backend.scheduler.nanos();
    try {
      if (failed || left) {
        return;
      }
      candidacies.forEach(MemoryCandidacy::poll);
      updateReachability();
      boolean renews = !isTooBusyToRenew();
      MemoryBackend.Synced synced =
          connection.call(() -> backend.sync(session, ttlNanos(), renews));
      if (renews) {
        renewed(sentAt);
      }
      candidacies.stream().filter(c -> !c.isFinished()).forEach(c -> c.step(synced));
    } catch (IncumbentException _) {
      candidacies.forEach(MemoryCandidacy::stepDisconnected);
    }
  }

  private MemoryLease newLease(long sentAt) {
    return new MemoryLease(config.timings(), sentAt, backend);
  }

  private void renewed(long sentAt) {
    if (lease.remainingNanos() == 0 && defect() != CoordinatorDefect.REVIVES) {
      candidacies.forEach(MemoryCandidacy::stepDisconnected);
      lease = newLease(sentAt);
    } else {
      lease.extend(sentAt);
    }
  }

  private void updateReachability() {
    if (connection.isCut()) {
      reachability.set(State.UNREACHABLE);
    } else {
      reachability.set(backend.hasQuorum() ? State.AVAILABLE : State.DEGRADED);
    }
  }

  /** Returns true only for the defects that skip renewals. */
  private boolean isTooBusyToRenew() {
    return switch (defect()) {
      case DOES_NOT_RENEW_DURING_WORK ->
          candidacies.stream().anyMatch(c -> c.findLeadership().isPresent());
      case DOES_NOT_RENEW_DURING_HEALTH_CHECKS ->
          candidacies.stream().anyMatch(MemoryCandidacy::isBeingChecked);
      default -> false;
    };
  }

  /** Returns the normalized name under which the backend stores the election. */
  ElectionName normalized(ElectionName election) {
    return defect() == CoordinatorDefect.DOES_NOT_NORMALIZE_NAMES ? election : election.composed();
  }

  private CampaignConfig normalized(CampaignConfig it) {
    return new CampaignConfig(
        normalized(it.election()),
        it.candidate(),
        it.priority(),
        it.revocation(),
        it.fences(),
        it.fencing(),
        it.metadata(),
        it.drainBound(),
        it.maxTenure(),
        it.health(),
        it.preference(),
        it.onlyIfVacant(),
        it.campaignAgainAfterLoss(),
        it.lockDelay(),
        it.fastFailover(),
        it.maxOutage());
  }

  @Override
  public Candidacy campaign(CampaignConfig requested, LeaderTask task) {
    CampaignConfig campaign = normalized(requested);
    return locked(() -> {
      List<MemoryCandidacy> earlier =
          candidacies.stream()
              .filter(c ->
                  !c.isFinished()
                      && c.config.election().equals(campaign.election())
                      && c.config.candidate().equals(campaign.candidate()))
              .toList();
      List<MemoryCandidacy> closed =
          defect() == CoordinatorDefect.REJECTS_THE_SUCCESSOR_OF_A_CLOSED_CANDIDACY
              ? List.of()
              : earlier.stream().filter(MemoryCandidacy::isClosing).toList();
      MemoryCandidacy candidacy = new MemoryCandidacy(this, campaign, task, closed);
      if (earlier.size() > closed.size()
          && defect() != CoordinatorDefect.ACCEPTS_A_DUPLICATE_CANDIDACY) {
        throw Failure.rejected("candidate", campaign.candidate().value(), "once a client")
            .toException();
      }
      candidacies.add(candidacy);
      return candidacy;
    });
  }

  @Override
  public Elections elections() {
    return new MemoryElections(this);
  }

  @Override
  public FencedStore store() {
    return store;
  }

  @Override
  public CoordinatorCapabilities capabilities() {
    return CoordinatorCapabilities.all(LeaseTimings.MIN_TTL);
  }

  @Override
  public CoordinatorHealth health() {
    return reachability.health();
  }

  @Override
  public Observation observeHealth(Consumer<CoordinatorHealth> observer) {
    return reachability.observe(observer);
  }

  @Override
  public List<NodeReport> nodes() {
    return List.of();
  }

  @Override
  public Candidacy campaign(CampaignConfig config, LeaderTask task, Duration longerTtl) {
    return campaign(config, task);
  }

  @Override
  public <T> Optional<T> unwrap(Class<T> type) {
    return Optional.empty();
  }

  @Override
  public void close() {
    closed = true;
    candidacies.forEach(MemoryCandidacy::close);
    left = true;
    try {
      connection.run(() -> backend.closeSession(session));
    } catch (IncumbentException _) {
      // The session expires with its lease instead.
    }
    reachability.set(State.CLOSED);
  }

  @Override
  public List<WorkProblem> problems() {
    return candidacies.stream()
        .filter(it -> it.isOverdue() && defect() != CoordinatorDefect.HIDES_OVERDUE_REQUESTS)
        .map(_ -> new WorkProblem(WorkProblem.Kind.SLOW, "coordinator", "a campaign is overdue"))
        .toList();
  }
}
