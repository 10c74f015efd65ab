package dev.incumbent.spring;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.Fence;
import dev.incumbent.locks.LockListener;
import dev.incumbent.locks.Locks;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The bean that configures locks as {@link ClusterLock} does, for code that calls them itself.
 *
 * <pre>{@code
 * @Bean
 * Locks orderLocks(ClusterLocks locks) {
 *   return locks.builder("orders").build();
 * }
 * }</pre>
 *
 * <p>Threads: thread-safe.
 */
public final class ClusterLocks {
  private static final boolean HAS_TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.support.TransactionSynchronizationManager",
          ClusterLocks.class.getClassLoader());

  private final Incumbent incumbent;
  private final LeadOptions options;
  private final IncumbentProperties properties;
  private final ObjectProvider<LockListener> listeners;

  ClusterLocks(
      Incumbent incumbent,
      LeadOptions options,
      IncumbentProperties properties,
      ObjectProvider<LockListener> listeners) {
    this.incumbent = incumbent;
    this.options = options;
    this.properties = properties;
    this.listeners = listeners;
  }

  /**
   * Returns a builder with the fences of {@link LeaderOnly} methods and all {@link LockListener}
   * beans. Its locks detect Spring's transactions, and suspend an open view.
   *
   * @param moreFences as in {@link ClusterLock#fences}. The builder's {@code fencedBy} would
   *     replace the data source's fence
   */
  public Locks.Builder builder(String name, Fence... moreFences) {
    List<Fence> fences = FenceBeans.addTo(options, List.of(moreFences)).fences();
    Locks.Builder builder = Locks.builder(incumbent, name).fencedBy(fences.toArray(Fence[]::new));
    Optional.ofNullable(properties.candidate()).ifPresent(builder::candidate);
    listeners.orderedStream().forEach(builder::listener);
    if (HAS_TRANSACTIONS) {
      builder.listener(new ViewSuspension());
      // A @Transactional test has one transaction around all calls.
      if (!properties.isUnfencedTest()) {
        builder.transactionCheck(() -> prepareToWait(name));
      }
    }
    return builder;
  }

  /** Throws in a transaction instead of returning true, to give the remedy in Spring's terms. */
  private static boolean prepareToWait(String lock) {
    if (!TransactionSynchronizationManager.isActualTransactionActive()) {
      OpenView.releaseConnection();
      return false;
    }
    String owner = TransactionSynchronizationManager.getCurrentTransactionName();
    throw Failure.of(
            FailureCode.REJECTED,
            ("Cannot lock '%s' inside %s, which would commit after the release. Put @ClusterLock on"
                    + " the method that begins the transaction, or remove its @Transactional and"
                    + " begin the transaction inside the lock.")
                .formatted(lock, owner == null ? "a transaction" : "the transaction of " + owner))
        .toException();
  }

  /** An open view would answer from the entities that it loaded before the lock. */
  private static final class ViewSuspension implements LockListener {
    private static final ThreadLocal<Deque<Runnable>> RESTORE =
        ThreadLocal.withInitial(ArrayDeque::new);

    @Override
    public void acquired(String name, Duration waited) {
      RESTORE.get().push(OpenView.suspend());
    }

    @Override
    public void released(String name, Duration held, boolean expired) {
      RESTORE.get().pop().run();
    }
  }
}
