package dev.incumbent.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs the SQL of a bean's method without the fence, for statements that cannot run in a fenced
 * transaction: {@code VACUUM}, {@code CREATE INDEX CONCURRENTLY}, procedures that commit.
 *
 * <pre>{@code
 * @Scheduled(cron = "0 0 3 * * *")
 * @LeaderOnly("maintenance")
 * @Unfenced
 * void vacuum() { jdbc.execute("VACUUM orders"); }
 * }</pre>
 *
 * <p>Put it on a {@link LeaderOnly} method, or on a method of another bean that one calls. A
 * transaction that is already fenced stays fenced, and so do {@link LeaderOnly} methods that this
 * one calls.
 *
 * <p>NOT guaranteed: S-3. A leader that was paused can run these statements after another replica
 * has taken over.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Unfenced {}
