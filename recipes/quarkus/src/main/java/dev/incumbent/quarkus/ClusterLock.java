package dev.incumbent.quarkus;

import jakarta.enterprise.util.Nonbinding;
import jakarta.interceptor.InterceptorBinding;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean method under a fenced lock that all replicas share.
 *
 * <pre>
 * &#64;ClusterLock(name = "orders", wide = true, waitFor = "2s")
 * &#64;Transactional
 * Receipt charge(&#64;LockKey long orderId) { … }
 * </pre>
 *
 * <p>A second call for that order, on any replica, waits until the first has committed, or throws
 * {@link dev.incumbent.locks.LockTimeoutException} after 2 s. If a holder loses its lease, the
 * database rejects its writes. Without a {@link LockKey}, all calls share one named lock. No call
 * is skipped, so a {@code @Scheduled} method would still run on every replica; use {@link
 * ClusterJob}.
 *
 * <p>The lock is acquired inside {@link LeaderOnly} and Quarkus' security checks, and outside
 * {@code Transactional}. A call inside an open transaction is rejected, unless the thread already
 * holds the lock. The method must not be private or static, and cannot return a future or a
 * reactive type.
 *
 * <p>The entities that the request has loaded outside a transaction are read again before and after
 * the method (T-1).
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#K-1">K-1 to K-14</a>. The errors are those of
 * {@link dev.incumbent.locks.Locks#call}. If the wait is interrupted, the call throws {@link
 * dev.incumbent.error.UnavailableException} and the thread stays interrupted.
 */
@Documented
@InterceptorBinding
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface ClusterLock {
  /** The name of the lock, or of the group of keys. */
  @Nonbinding
  String name();

  /** How long a call waits for the lock. With {@code "0s"}, it makes one attempt. */
  @Nonbinding
  String waitFor() default "15s";

  /**
   * The {@linkplain dev.incumbent.locks.Locks.Builder#lease lease}. Default: 10 s, or the TTL if
   * that is set or longer. To outlast a holder's crash, {@link #waitFor} must be 1.5 times the
   * lease.
   */
  @Nonbinding
  String lease() default "";

  /** Whether the group is {@linkplain dev.incumbent.locks.Locks.Builder#wide wide}. */
  @Nonbinding
  boolean wide() default false;

  /** Sets the stop signal once the lock has been held this long. Default: no limit. */
  @Nonbinding
  String maxHold() default "";

  /**
   * The {@code @Named} {@link dev.incumbent.fencing.Fence} beans that each holder claims, besides
   * the data source's fence. All methods of a lock must have the same fences, lease and width.
   */
  @Nonbinding
  String[] fences() default {};
}
