package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.client.store.StoredClusterId;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The coordinator id, which identifies the token space. It is random, and stored in a dedicated
 * Lease. If that Lease is deleted, it is recreated with the id from the election records or the one
 * this client knows. While the store is in use, the Lease is checked in the background, so that no
 * call waits for a second request.
 *
 * <p>Threads: thread-safe.
 */
final class CoordinatorId {
  private static final int ATTEMPTS = 3;

  private static final Duration CHECK_EVERY = Duration.ofSeconds(15);
  private static final Logger LOG = System.getLogger(CoordinatorId.class.getName());

  private final LeaseApi api;
  private final Executor background;
  private final AtomicLong checkAtNanos = new AtomicLong(System.nanoTime() + CHECK_EVERY.toNanos());
  private volatile Optional<String> known = Optional.empty();
  private volatile boolean createsId = true;

  /** The id that the Lease contained at the last read. */
  private volatile Optional<String> kept = Optional.empty();

  CoordinatorId(LeaseApi api, Executor background) {
    this.api = api;
    this.background = background;
  }

  /**
   * Starts a check if one is due.
   *
   * @throws LeadershipLostException if the last one found another id
   */
  void requireUnchanged() {
    long due = checkAtNanos.get();
    long now = System.nanoTime();
    if (known.isPresent()
        && now - due >= 0
        && checkAtNanos.compareAndSet(due, now + CHECK_EVERY.toNanos())) {
      background.execute(this::check);
    }
    kept.ifPresent(it -> require(it, LeaseNames.COORDINATOR));
  }

  private void check() {
    try {
      keep();
    } catch (IncumbentException e) {
      LOG.log(Level.DEBUG, "the check of the id failed; the store's calls report the cause", e);
    }
  }

  void disableSetup() {
    createsId = false;
  }

  String get() {
    Optional<String> id = known;
    return id.isPresent() ? id.get() : keep();
  }

  /** Ensures that the id is stored. Must be called before a record with this id is created. */
  String keep() {
    for (int i = 0; i < ATTEMPTS; i++) {
      Optional<Lease> lease = api.get(LeaseNames.COORDINATOR);
      Optional<String> found = lease.flatMap(CoordinatorId::of);
      kept = found;
      if (found.isPresent()) {
        return require(found.get(), LeaseNames.COORDINATOR);
      }
      Optional<String> earlier = known.or(() -> api.anyRecord().flatMap(CoordinatorId::of));
      if (!createsId) {
        return require(earlier.orElseThrow(StoredClusterId::missing), LeaseNames.COORDINATOR);
      }
      String id = earlier.orElseGet(CoordinatorId::random);
      if (store(id, lease)) {
        return require(id, LeaseNames.COORDINATOR);
      }
    }
    throw ApiErrors.unavailable("the Lease " + LeaseNames.COORDINATOR + " has no coordinator id");
  }

  private static Optional<String> of(Lease lease) {
    return LeaseFormat.annotation(lease, LeaseFormat.CLUSTER);
  }

  private static String random() {
    return UUID.randomUUID().toString();
  }

  /**
   * Returns false if another client has changed the Lease.
   *
   * @param empty the Lease, if it exists without an id, as a chart creates it
   */
  private boolean store(String id, Optional<Lease> empty) {
    try {
      empty.ifPresentOrElse(
          it -> api.patch(LeaseNames.COORDINATOR, LeaseFormat.addingId(LeaseView.of(it), id)),
          () -> api.create(LeaseFormat.coordinator(id)));
      return true;
    } catch (KubernetesClientException e) {
      if (empty.isPresent() ? ApiErrors.mayBeConflict(e) : e.getCode() == ApiErrors.CONFLICT) {
        return false;
      }
      throw api.unwritten("the Lease " + LeaseNames.COORDINATOR, e);
    }
  }

  /** Fails if the id differs from the first one that this client saw. */
  synchronized String require(String found, String lease) {
    String id = known.orElse(found);
    if (!id.equals(found)) {
      throw new LeadershipLostException(
          Failure.of(
              FailureCode.LEADERSHIP_LOST,
              ("Lease %s has coordinator id %s, not %s: Leases were deleted and created again, or"
                      + " restored. Restart this process. If that does not help, stop all candidates"
                      + " and give every Lease the id that your fences know:"
                      + " kubectl annotate --overwrite lease %s"
                      + " $(kubectl get lease -l %s -o jsonpath='{.items[*].metadata.name}') %s=ID")
                  .formatted(
                      lease,
                      found,
                      id,
                      LeaseNames.COORDINATOR,
                      LeaseFormat.LABEL,
                      LeaseFormat.CLUSTER)));
    }
    known = Optional.of(id);
    return id;
  }
}
