package dev.incumbent.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean's method only while this replica leads the named election.
 *
 * <pre>{@code
 * @Scheduled(cron = "0 0 2 * * *")
 * @LeaderOnly("nightly")
 * void report() { … }
 * }</pre>
 *
 * <p>While another replica leads, or none, a call of a method that returns nothing does nothing. So
 * does each run of a scheduled one. Any other method throws {@link NotLeadingException}.
 *
 * <p>Calls right after startup wait until this replica knows who leads. A replica campaigns for a
 * scheduled method only if it schedules it. A replica that becomes the leader catches up on the
 * latest call of a {@code fixedDelay} or {@code fixedRate} job, if that call was skipped, and in
 * its first hour on skipped runners and startup listeners. It does not catch up on a cron tick.
 *
 * <p>Guarantees: S-5 (the election goes to nobody else before the method has returned, unless its
 * lease runs out), and S-3 for the transactions of the application's data source. What the method
 * does elsewhere, and in other threads, has no fence.
 *
 * <p>As with {@code @Transactional}, a call from within the same bean bypasses it. It applies
 * inside {@code @Async} and outside {@code @Transactional}, whatever their order.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {
  /** The election's name, which may have placeholders: {@code "${jobs.report}"}. */
  String value();
}
