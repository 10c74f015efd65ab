package dev.incumbent.quarkus;

import jakarta.enterprise.util.Nonbinding;
import jakarta.interceptor.InterceptorBinding;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean method on only one replica: the leader of the named election. It stays the leader
 * between calls, and another takes over if it stops. For a cron job, prefer {@link ClusterJob}.
 *
 * <pre>
 * &#64;Scheduled(every = "10s")
 * &#64;LeaderOnly("outbox")
 * &#64;Transactional
 * void relay() { outbox.sendPending(); }
 * </pre>
 *
 * <p><b>On a replica that is not the leader</b>, calls to a {@code void} or {@code @Scheduled}
 * method are skipped. Any other method throws {@link dev.incumbent.error.RejectedException},
 * because its caller expects a result. So does every call from a job, or from inside a transaction
 * that began without this leadership. So does a call from the work of another election, unless the
 * method is scheduled, an observer or a {@link #broadcast}. The same holds during an HTTP request,
 * whose skipped synchronous event is reported as a problem.
 *
 * <p><b>A scheduled method</b> skips a tick while its last call is running, whatever its {@code
 * concurrentExecution}. One that takes a {@code ScheduledExecution} does so for each trigger. A
 * replica that schedules none of an election's scheduled methods campaigns only if one is called.
 *
 * <p><b>At startup</b>, a call waits until the replica is elected, or sees the leader renew its
 * lease, for up to {@code incumbent.startup-wait}. <b>At shutdown</b>, a running call gets the stop
 * signal. Its lease is renewed for up to {@code quarkus.shutdown.timeout}, or 20 s if that is not
 * set.
 *
 * <p><b>Catching up.</b> A new leader makes up for the {@code every} call that it skipped last, and
 * in its first hour for {@code @Startup} methods and observers of {@code StartupEvent}. It makes up
 * for its latest skipped cron tick if no leader has started that (<a
 * href="{@docRoot}/guarantees.html#L-12">L-12</a>). A startup call that has read a set stop signal,
 * or has thrown after it, is called again in this replica's next leadership. A scheduled method
 * does not catch up while it is paused, or if it has its own {@code skipExecutionIf} predicate.
 *
 * <p><b>Failures.</b> When a scheduled method, or one without parameters, throws {@code
 * incumbent.max-failures} times in a row, the leader hands over to a waiting replica. If the method
 * fails everywhere, hand-overs back off from 1 min to 1 h. The readiness check lists failing and
 * hanging methods, and stays up.
 *
 * <p>The check runs inside Quarkus' security checks and outside {@code @Transactional}. The method
 * must not be private or static, and must finish its work before it returns: it cannot return a
 * future or a reactive type.
 *
 * <p>Guarantees: the leadership is not released while the method is running, unless its lease
 * expires (<a href="{@docRoot}/guarantees.html#S-5">S-5</a>). The database rejects a former
 * leader's transactions on the fenced data source (<a
 * href="{@docRoot}/guarantees.html#S-3">S-3</a>).
 *
 * <p>Not guaranteed: fencing of any other effect, such as an HTTP call, or of work on other
 * threads.
 */
@Documented
@InterceptorBinding
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {
  /** The name of the election. */
  @Nonbinding
  String value();

  /**
   * The {@code @Named} {@link dev.incumbent.fencing.Fence} beans that each new leader claims (S-4),
   * besides the data source's fence. All methods of an election must name the same ones.
   */
  @Nonbinding
  String[] fences() default {};

  /**
   * Declares that this is an {@code @Incoming} method whose every message reaches every replica.
   * Otherwise the application does not start, because a standby would drop its messages. While the
   * leader changes, all replicas can skip a message, or two can handle it. It also lets a standby
   * skip the call of an HTTP request.
   */
  @Nonbinding
  boolean broadcast() default false;
}
