package dev.incumbent.spring;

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
 * &#64;Scheduled(fixedDelay = 10_000)
 * &#64;LeaderOnly("outbox")
 * void relay() { outbox.sendPending(); }
 * </pre>
 *
 * <p><b>On a replica that is not the leader</b>, calls to a {@code void} or {@code @Scheduled}
 * method are skipped. Any other method throws {@link NotLeadingException}, because its caller
 * expects a result. So does a call from the work of another election, unless the method is
 * scheduled, an event listener or a {@link #broadcast}. A call from a {@link ClusterJob} throws.
 *
 * <p><b>While the thread serves a web request</b>, a standby throws for a {@code void} method too,
 * unless that is scheduled or a {@link #broadcast}. An event listener and an {@code @Async} call
 * cannot fail the request, so they are skipped, and reported as a problem.
 *
 * <p><b>At startup</b>, a call waits until the replica is elected, or sees the leader renew its
 * lease. So the first run of a job, a runner and a startup listener all run on the leader. If the
 * coordinator does not answer within {@code incumbent.startup-wait}, the call is skipped with a
 * warning. A call made while beans are still being created, as from {@code @PostConstruct}, would
 * run nowhere. It throws, unless the method is scheduled, a runner or an event listener.
 *
 * <p>A new leader makes up for the {@code fixedDelay} or {@code fixedRate} call that it skipped
 * last, and in its first hour for runners and startup listeners. It makes up for its latest skipped
 * cron tick if no leader has started that (<a href="{@docRoot}/guarantees.html#L-12">L-12</a>).
 *
 * <p><b>A runner or startup listener</b> that has read a set stop signal, or has thrown after it,
 * is called again in this replica's next leadership. One that returns without looking has finished;
 * the signal of a lock that it holds does not count. Until then the JVM stays alive, and {@code
 * SpringApplication.exit} returns 1. Such an exception is logged, and does not fail the start.
 *
 * <p><b>Proxies.</b> As with {@code @Transactional}, a call from within the same bean bypasses this
 * annotation, and the method must not be final, private or static. The check runs inside
 * {@code @Async} and outside {@code @Transactional}, regardless of their configured order. The
 * method must finish its work before it returns: unless it is {@code @Async}, it cannot return a
 * future or a reactive type.
 *
 * <p>Guarantees: the leadership is not released while the method is running, unless its lease
 * expires (<a href="{@docRoot}/guarantees.html#S-5">S-5</a>). Transactions on the application's
 * data source are fenced, so the database rejects those of a former leader (<a
 * href="{@docRoot}/guarantees.html#S-3">S-3</a>).
 *
 * <p>Not guaranteed: fencing of any other effect, such as an HTTP call, or of a task on a thread
 * that Spring does not provide, such as that of a bare JDK pool.
 *
 * <p><b>Catching up.</b> A method catches up once, and its schedule does not move. Runners and
 * listeners catch up in order on a new thread, where an exception is logged and does not stop the
 * application. Calls that are skipped during an outage log one warning per method.
 *
 * <p><b>Failures.</b> Exceptions reach the caller or the scheduler as usual. When a method without
 * parameters throws {@code incumbent.max-failures} times in a row, the leader hands over to a
 * waiting replica, if there is one. While another method of the election is running, that is
 * postponed for up to 5 min, and a success cancels it. The leader then sets the stop signal and
 * waits for the running methods. No other call starts meanwhile. If the method fails everywhere,
 * hand-overs back off from 1 min to 1 h. A replica that is backing off can still win a vacant
 * election.
 *
 * <p>The runners that catch up are {@code ApplicationRunner} and {@code CommandLineRunner}. The
 * startup listeners are those of {@code ApplicationReadyEvent}, {@code ApplicationStartedEvent} and
 * {@code ContextRefreshedEvent}.
 *
 * <p><b>Transactions.</b> The method is fenced with any {@code Propagation}, also behind {@code
 * LazyConnectionDataSourceProxy}. An {@code Async} method is fenced on the executor's thread. If
 * the method joins its caller's transaction, that transaction is fenced from the call until its
 * commit. A hand-over waits for the method, but not for its caller's commit, which fails if the
 * leadership ends first. Use {@code REQUIRES_NEW} to separate the two.
 *
 * <p><b>Routing data sources.</b> Until {@code incumbent.data-source} is set, the starter warns of
 * Spring's {@code AbstractRoutingDataSource}, dynamic-datasource, MyBatis-Flex, ShardingSphere, and
 * a MySQL or MariaDB {@code replication:} URL in HikariCP. It cannot see {@code
 * setReadOnlyDataSource}.
 *
 * <p><b>Circular references.</b> With {@code spring.main.allow-circular-references=true}, a bean
 * that injects itself or is part of a cycle keeps all its advice, also in scheduled methods and
 * listeners. It is injected as a proxy, so use neither fields nor private methods through that
 * reference.
 *
 * <p><b>Long runs.</b> If a run outlasts its schedule, Spring's usual rules apply. With virtual
 * threads, runs can overlap within the leader.
 *
 * <p><b>A replica that does not schedule the method</b> stays out of the election. If it calls the
 * method anyway, it joins with the lowest priority, runs the call if no other replica leads, and
 * hands over when a scheduling replica appears.
 *
 * @see Unfenced
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {
  /**
   * The name of the election. It can contain property placeholders, such as {@code
   * "${jobs.report}"}.
   *
   * <p>A replica warns if it finds another application's name in its election. A candidate that has
   * its own metadata publishes no name.
   */
  String value();

  /**
   * The names of {@link dev.incumbent.fencing.Fence} beans that each new leader claims before its
   * methods run (S-4), besides the data source's fence. No other bean is claimed. All methods of an
   * election must name the same fences. The names can contain placeholders.
   *
   * <p>To write through a fence, pass it the leadership from {@link
   * dev.incumbent.election.CurrentLeadership#find}.
   *
   * <p>While a fence cannot be claimed, the methods do not run and the replica logs the cause.
   * Naming a fence does not make failover faster.
   */
  String[] fences() default {};

  /**
   * Declares that this is a message listener whose every message reaches every replica, as with one
   * consumer group per replica. Otherwise the application does not start, because a standby would
   * drop its messages. It also lets a standby skip the call of a web request.
   *
   * <p>Not guaranteed: that each message is handled once. While the leader changes, all replicas
   * can skip a message, or two can handle it. To lose none, use a {@link LeaderLifecycle}.
   */
  boolean broadcast() default false;
}
