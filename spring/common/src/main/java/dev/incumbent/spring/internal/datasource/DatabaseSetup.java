package dev.incumbent.spring.internal.datasource;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadershipListener;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fence.jdbc.ClaimReservation;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.internal.Misuses;
import dev.incumbent.locks.LockListener;
import dev.incumbent.spi.CoordinatorSource;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.internal.IncumbentProperties;
import dev.incumbent.spring.internal.IncumbentProperties.CrashDetection;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.util.function.ThrowingSupplier;

/**
 * Checks that the application's pool and database user suit the elections and the fence, and
 * reserves connections for claims when this replica first campaigns or locks.
 *
 * <p>Unless the starter creates tables, creating the beans needs no database: the elections connect
 * at first use, or in the first phase of the context's start.
 *
 * <p>Threads: thread-safe.
 */
public final class DatabaseSetup
    implements LeadershipListener, LockListener, SmartLifecycle, DisposableBean {
  private static final Logger LOG = System.getLogger(LeaderOnly.class.getName());

  /** The maximum size of a pool, if it is of a known kind. */
  public interface PoolSizes {
    OptionalInt of(DataSource pool);
  }

  private final Optional<FencedDataSource> fenced;
  private final Supplier<Optional<PoolBudget>> budget;
  private final IncumbentProperties properties;
  private final Misuses misuses;
  private final Optional<DataSource> detector;
  private final AtomicBoolean prepared = new AtomicBoolean();
  private final CompletableFuture<ClaimReservation> reservation = new CompletableFuture<>();
  private volatile Optional<DeferredCoordinator> deferred = Optional.empty();
  private volatile int addedConnections;
  private volatile boolean running;

  /**
   * @throws IllegalStateException if the pool is too small for the elections
   */
  public DatabaseSetup(
      ApplicationDatabase database,
      PoolSizes sizes,
      DefaultPool defaultPool,
      IncumbentProperties properties,
      CrashDetection detection) {
    this.properties = properties;
    misuses = database.beans().getBean(Misuses.class);
    fenced = database.findFence();
    Optional<DataSource> pool = fenced.map(FencedDataSource::unfenced).or(database::find);
    boolean required = detection == CrashDetection.REQUIRED;
    detector =
        pool.filter(
            it -> required || (detection == CrashDetection.IMPLIED && canDetect(it, sizes.of(it))));
    if (required && pool.isEmpty()) {
      throw new IllegalStateException(
          "incumbent.detect-crashes requires a DataSource. Add one, or remove the property.");
    }
    Optional<String> bean = database.findName();
    budget =
        SingletonSupplier.of(() ->
            pool.flatMap(it -> budget(it, sizes))
                .map(it -> fit(it, defaultPool, bean.orElseThrow(), pool.get())));
    if (!isDeferred()) {
      var _ = budget.get();
    }
  }

  /**
   * An application that creates no tables starts without its database, so that one is not asked. If
   * it then cannot detect crashes, the client reports a problem and the lease applies.
   */
  private boolean canDetect(DataSource pool, OptionalInt size) {
    try {
      return size.orElse(Integer.MAX_VALUE) >= PoolBudget.MIN_SIZE_FOR_DETECTION
          && (!properties.createTables() || PoolBudget.holdsLock(pool, size.orElse(0)));
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "Creating the fence's table will report this failure", e);
      return true;
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "The DataSource has no target outside a request", e);
      return false;
    }
  }

  /** The pool for {@code incumbent.detect-crashes}, if that property applies. */
  public Optional<DataSource> findCrashDetector() {
    return detector;
  }

  /** Whether the elections may not connect yet. */
  public boolean isDeferred() {
    return IncumbentProperties.isTrainingRun()
        || (properties.isInDataSource() && !properties.createTables() && !running);
  }

  /** Returns a source whose client connects at first use, or when the context starts. */
  public CoordinatorSource defer(ThrowingSupplier<Incumbent> connect) {
    DeferredCoordinator later =
        new DeferredCoordinator(() -> {
          var _ = budget.get();
          return connect.get();
        });
    deferred = Optional.of(later);
    return _ -> later.proxy();
  }

  private PoolBudget fit(PoolBudget original, DefaultPool defaults, String bean, DataSource pool) {
    addedConnections = enlarge(defaults, bean, pool, original) ? original.kept() : 0;
    PoolBudget fitted = addedConnections > 0 ? original.enlarged() : original;
    fitted.requireRoom();
    if (properties.campaign()) {
      fitted.findWarning().ifPresent(it -> misuses.warnOnce(LeaderOnly.class, it));
    }
    return fitted;
  }

  private static boolean enlarge(
      DefaultPool defaultPool, String bean, DataSource pool, PoolBudget budget) {
    try {
      if (budget.kept() > 0 && defaultPool.enlarge(bean, pool, budget.kept())) {
        LOG.log(Level.INFO, budget.describeEnlargement());
        return true;
      }
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "The pool cannot be unwrapped, and keeps its size", e);
    }
    return false;
  }

  /** How many connections were added to a pool of the default size. */
  public int addedConnections() {
    return addedConnections;
  }

  private Optional<PoolBudget> budget(DataSource pool, PoolSizes sizes) {
    try {
      OptionalInt size = sizes.of(pool);
      int kept = properties.isInDataSource() ? PoolBudget.keptByElections(pool, size.orElse(0)) : 0;
      int locks = detector.isPresent() ? PoolBudget.CRASH_DETECTION : 0;
      int claims =
          PoolBudget.keptByClaims(fenced.isPresent() && properties.claimsDataSource() == null);
      return size.stream().mapToObj(it -> new PoolBudget(it, kept + locks, claims)).findAny();
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "Connecting to the elections will report this failure", e);
      return Optional.empty();
    }
  }

  /** In the background: with an external coordinator, the database may be down at startup. */
  @Override
  public void stands(ElectionName election, CandidateName candidate) {
    prepareOnce();
  }

  @Override
  public void acquired(String name, Duration waited) {
    prepareOnce();
  }

  public void prepareOnce() {
    if (fenced.isPresent() && !prepared.getAndSet(true)) {
      Daemon.start("incumbent-setup", () -> prepare(fenced.get()));
    }
  }

  private void prepare(FencedDataSource database) {
    try {
      if (budget.get().filter(PoolBudget::hasRoomForClaims).isPresent() && !reservation.isDone()) {
        ClaimReservation reserved = database.reserveClaimConnections();
        if (!reservation.complete(reserved)) {
          reserved.close();
        }
      }
      database
          .findEvictionProblem()
          .map(it ->
              it + " The property incumbent.claims-data-source names a data source for claims.")
          .ifPresent(it -> misuses.warnOnce(LeaderOnly.class, it));
    } catch (SQLException | RuntimeException e) {
      if (!reservation.isCancelled()) {
        LOG.log(Level.INFO, "The fence's connections could not be prepared: " + e.getMessage());
      }
    }
  }

  @Override
  public void start() {
    var _ = budget.get();
    deferred.ifPresent(DeferredCoordinator::start);
    running = true;
  }

  @Override
  public void stop() {
    running = false;
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /** Before the web server and any listener, so that a failure comes before any work. */
  @Override
  public int getPhase() {
    return Integer.MIN_VALUE;
  }

  @Override
  public void destroy() {
    if (!reservation.cancel(false)) {
      reservation.join().close();
    }
  }
}
