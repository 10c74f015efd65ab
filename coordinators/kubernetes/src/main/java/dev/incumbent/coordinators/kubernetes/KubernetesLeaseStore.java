package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.client.store.CandidateGuard;
import dev.incumbent.coordinators.kubernetes.SeenLeases.SeenLease;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.spi.ForeignHolder;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.threads.internal.Daemon;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Stores elections in Leases, one each. The record is in the annotations, and is changed by a patch
 * that tests the identity and version of the Lease.
 *
 * <p>The token is a counter in the body, which only the state machine increases. It never
 * decreases, because each write replaces exactly the version from which it was computed.
 *
 * <p>A Lease that another elector (client-go or fabric8) holds is left alone while it is renewed.
 * It has no record in the meantime, so nothing is read or written. A leader whose record was taken
 * over is notified immediately (S-2).
 *
 * <p>Write results: true if the Lease was changed or created; false if a test of the patch failed
 * or the Lease already exists; not applied if the API server rejected it (permissions, size) or
 * there was no connection. Anything else is unknown. The library retries only requests that were
 * rejected for an expired credential.
 *
 * <p>For pauses, restarts and restores, see {@code docs/guides/kubernetes.md}. No clock of the
 * server or of another process is read.
 *
 * <p>Threads: thread-safe. A call blocks for at most its timeout.
 *
 * <p>If another elector's Lease is deleted, candidates that had seen it wait for its full duration.
 * A process that starts later does not wait. A request is abandoned after 3/16 of the TTL.
 */
final class KubernetesLeaseStore implements LeaseStore, CandidateGuard {
  /**
   * A call may take a quarter of the lease. The smallest lease therefore suits only an API server
   * that stays well within Kubernetes' latency SLO for writes, 1 s at the 99th percentile.
   */
  private static final StoreCapabilities CAPABILITIES =
      new StoreCapabilities(
          true, Duration.ofSeconds(1), Duration.ofSeconds(2), LeaseFormat.LARGEST_BODY, false);

  /** One name for all API servers: they share one etcd, which has every acknowledged write. */
  private static final String SERVERS = "kubernetes";

  private final KubernetesAddress address;
  private final String namespace;
  private final ScheduledExecutorService timer =
      Daemon.timer(work -> Daemon.thread("incumbent-kubernetes-timer", work));
  private final LeaseApi api;
  private final Duration callTimeout;
  private final CoordinatorId id;
  private final SeenLeases seenLeases = new SeenLeases();
  private final Optional<LeaderPod> pod;
  private final AtomicReference<Optional<LeaseWatch>> watch =
      new AtomicReference<>(Optional.empty());

  private KubernetesLeaseStore(
      KubernetesAddress address, LeaseApi api, Duration callTimeout, Optional<LeaderPod> pod) {
    this.address = address;
    this.namespace = address.namespace();
    this.api = api;
    this.callTimeout = callTimeout;
    this.id =
        new CoordinatorId(api, work -> Daemon.thread("incumbent-kubernetes-id", work).start());
    this.pod = pod;
  }

  /**
   * Does not contact a server.
   *
   * @throws IllegalArgumentException if the credentials cannot be used
   */
  static KubernetesLeaseStore open(KubernetesAddress address, Duration callTimeout) {
    LeaseApi api = LeaseApi.open(address, callTimeout);
    Optional<LeaderPod> pod = address.pod().map(it -> LeaderPod.start(api::pods, it));
    return new KubernetesLeaseStore(address, api, callTimeout, pod);
  }

  @Override
  public void requireMayCampaign() {
    address.requireMayCampaign();
  }

  @Override
  public StoreCapabilities capabilities() {
    return CAPABILITIES;
  }

  @Override
  public BackendReport inspect() {
    var _ = clusterId();
    return BackendReport.unknown(
        "Make sure that the API server's etcd does not run with --unsafe-no-fsync.");
  }

  @Override
  public boolean disableSetup() {
    id.disableSetup();
    return true;
  }

  @Override
  public String clusterId() {
    return id.get();
  }

  @Override
  public Optional<StoredRecord> read(ElectionName election) {
    id.requireUnchanged();
    Optional<Lease> lease = api.get(LeaseNames.of(election));
    SeenLease sight = see(election, lease);
    LeaseView view = sight.lease();
    if (view.version() == 0) {
      if (sight.displacedToken() > sight.toldToken()) {
        throw overtaken(election, sight, sight.displacedToken());
      }
      return Optional.empty();
    }
    StoredRecord stored = stored(election, lease.orElseThrow(), view);
    requireNotOvertaken(election, sight, stored);
    pod.ifPresent(it -> it.sees(election, LeaseSpecs.tokenOf(election, stored)));
    return sight.isLedByAnother(System.nanoTime()) ? Optional.empty() : Optional.of(stored);
  }

  @Override
  public Sighting sight(ElectionName election) {
    return new Sighting(read(election), Optional.of(SERVERS));
  }

  private SeenLease see(ElectionName election, Optional<Lease> lease) {
    Optional<String> of = lease.flatMap(it -> LeaseFormat.annotation(it, LeaseFormat.ELECTION));
    if (of.filter(it -> !it.equals(election.value())).isPresent()) {
      throw ApiErrors.unavailable(
          "the Lease of election '" + election + "' contains the record of '" + of.get() + "'");
    }
    lease
        .flatMap(it -> LeaseFormat.annotation(it, LeaseFormat.CLUSTER))
        .ifPresent(it -> id.require(it, LeaseNames.of(election)));
    try {
      return seenLeases.see(election, lease.map(LeaseView::of).orElse(LeaseView.NONE));
    } catch (IllegalArgumentException e) {
      throw damaged(election, e);
    }
  }

  private static StoreDeniedException damaged(ElectionName election, IllegalArgumentException e) {
    return new StoreDeniedException(
        "cannot read the record of election '%s': %s. Repair or delete Lease %s"
            .formatted(election, e.getMessage(), LeaseNames.of(election)),
        e);
  }

  private static StoredRecord stored(ElectionName election, Lease lease, LeaseView view) {
    try {
      return LeaseFormat.stored(lease, view);
    } catch (IllegalArgumentException e) {
      throw damaged(election, e);
    }
  }

  /**
   * The record may still name a leader although another elector has held the Lease since. Each
   * client is notified of that once, which ends any leadership it had.
   */
  private void requireNotOvertaken(ElectionName election, SeenLease sight, StoredRecord stored) {
    long overtaken = sight.lease().overtakenNow();
    if (overtaken <= sight.toldToken()) {
      return;
    }
    Optional<LeaseSpecs.Leading> leading = LeaseSpecs.leading(election, stored.body());
    if (leading.filter(it -> it.token() <= overtaken).isPresent()) {
      throw overtaken(election, sight, overtaken);
    }
  }

  private LeadershipLostException overtaken(ElectionName election, SeenLease sight, long token) {
    seenLeases.told(election, token);
    pod.ifPresent(it -> it.sees(election, 0));
    return new LeadershipLostException(
        Failure.of(
            FailureCode.LEADERSHIP_LOST,
            "another elector has taken over the Lease of election '%s', as '%s'"
                .formatted(election, sight.lease().holder())));
  }

  /** Returns the holder of the election's Lease, if it is another elector. */
  Optional<ForeignHolder> foreignHolder(ElectionName election) {
    return Optional.of(look(election).lease())
        .filter(LeaseView::isHeldByAnother)
        .map(it ->
            new ForeignHolder(
                it.holder(),
                Optional.ofNullable(it.spec().getRenewTime()).map(ZonedDateTime::toInstant)));
  }

  @Override
  public boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next) {
    id.requireUnchanged();
    SeenLease seen = seenLeases.get(election).orElseGet(() -> look(election));
    SeenLease sight = seen.lease().version() == ifVersion ? seen : look(election);
    if (sight.lease().version() != ifVersion || sight.isLedByAnother(System.nanoTime())) {
      return false;
    }
    if (ifVersion == 0) {
      id.keep();
    }
    return write(election, sight.lease(), next);
  }

  @Override
  public boolean compareAndSet(
      ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    return server.filter(it -> !it.equals(SERVERS)).isEmpty()
        && compareAndSet(election, ifVersion, next);
  }

  private SeenLease look(ElectionName election) {
    return see(election, api.get(LeaseNames.of(election)));
  }

  private boolean write(ElectionName election, LeaseView before, StoredRecord next) {
    LeaseFormat.Written written = LeaseFormat.Written.of(election, id.get(), before, next);
    Optional<LeaseView> after = send(election, before, written);
    after.ifPresent(it -> seenLeases.see(election, it));
    if (after.isPresent()) {
      pod.ifPresent(it -> tell(it, election, next.holder(), written.leading()));
    }
    return after.isPresent();
  }

  /** Replaces {@code before}. Returns empty if the Lease has changed in the meantime. */
  private Optional<LeaseView> send(
      ElectionName election, LeaseView before, LeaseFormat.Written written) {
    String name = LeaseNames.of(election);
    try {
      return Optional.of(
          LeaseView.of(
              before.exists()
                  ? api.patch(name, written.replacing(before))
                  : api.create(written.create(namespace, name))));
    } catch (KubernetesClientException e) {
      if (!ApiErrors.mayBeConflict(e)) {
        throw api.unwritten("election '" + election + "'", e);
      }
      LeaseView now = lookAfter(e, election);
      // An intermediary may have sent the write twice.
      if (now.isBy(written)) {
        return Optional.of(now);
      }
      if (now.isSameAs(before)) {
        throw api.unwritten("election '" + election + "'", e);
      }
      return Optional.empty();
    }
  }

  /** Only a read shows whether the write was rejected because it had already been applied. */
  private LeaseView lookAfter(KubernetesClientException refusal, ElectionName election) {
    try {
      return look(election).lease();
    } catch (UnavailableException e) {
      refusal.addSuppressed(e);
      throw ApiErrors.unknown("election '" + election + "'", refusal);
    }
  }

  private static void tell(
      LeaderPod pod, ElectionName election, String holder, Optional<LeaseSpecs.Leading> leading) {
    if (leading.filter(LeaseSpecs.Leading::renewed).isPresent()
        && LeaderPod.hasLabel(election, holder)) {
      pod.leads(election, leading.get().token());
    } else {
      pod.sees(election, leading.map(LeaseSpecs.Leading::token).orElse(0L));
    }
  }

  /**
   * While another elector leads, the negative result is delayed, because the protocol would retry
   * immediately. It is not a failure, which would restart the observation of every lease.
   */
  @Override
  public CompletionStage<Boolean> compareAndSetLater(
      ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    boolean done = compareAndSet(election, ifVersion, next, server);
    boolean waits =
        !done
            && seenLeases
                .get(election)
                .filter(it -> it.isLedByAnother(System.nanoTime()))
                .isPresent();
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    Runnable tell = () -> answer.complete(done);
    if (waits) {
      var _ = timer.schedule(tell, callTimeout.toMillis() / 2, TimeUnit.MILLISECONDS);
    } else {
      tell.run();
    }
    return answer;
  }

  @Override
  public List<ElectionName> list(String prefix, String after, int limit) {
    return api.list(prefix, after, limit);
  }

  @Override
  public void ping() {
    var _ = api.get(LeaseNames.COORDINATOR);
  }

  @Override
  public void onChange(Consumer<ElectionName> changed) {
    LeaseWatch started = LeaseWatch.start(api, changed);
    watch.getAndSet(Optional.of(started)).ifPresent(LeaseWatch::close);
  }

  @Override
  public void close() {
    watch.getAndSet(Optional.empty()).ifPresent(LeaseWatch::close);
    pod.ifPresent(LeaderPod::close);
    timer.shutdownNow();
    api.close();
  }
}
