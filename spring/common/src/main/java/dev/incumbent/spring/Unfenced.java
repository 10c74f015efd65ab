package dev.incumbent.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs the SQL of a bean method without the fence. Use it for statements that cannot run in a
 * fenced transaction, such as {@code VACUUM}, {@code CREATE INDEX CONCURRENTLY} and procedures that
 * commit.
 *
 * <pre>{@code
 * @Scheduled(cron = "0 0 3 * * *")
 * @LeaderOnly("maintenance")
 * @Unfenced
 * void vacuum() { jdbc.execute("VACUUM orders"); }
 * }</pre>
 *
 * <p>Annotate either a {@link LeaderOnly} method or a method of another bean that it calls. A
 * transaction that is already fenced stays fenced, as do {@link LeaderOnly} methods that the
 * annotated method calls. The tasks that it starts are not fenced either, unless the leadership is
 * propagated to them.
 *
 * <p>Not guaranteed: S-3. A leader that was paused can run these statements after another replica
 * has taken over.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface Unfenced {}
