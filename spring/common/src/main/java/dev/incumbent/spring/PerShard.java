package dev.incumbent.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean's method once for each shard that this replica owns, one shard after another.
 *
 * <pre>{@code
 * @Scheduled(fixedDelay = 1_000)
 * @PerShard("tenants")     // incumbent.shards.tenants.count=64
 * @Transactional           // one fenced transaction per shard
 * void relay() { outbox.relay(Shard.current().number()); }
 * }</pre>
 *
 * <p>If it throws for one shard, the others still run, and the first exception is thrown at the
 * end. If a method without parameters keeps failing for a shard ({@code incumbent.max-failures}),
 * another replica takes the shard. A {@code @Scheduled} method without {@code cron}, a runner and a
 * startup listener catch up on shards that arrive after their latest call. As with
 * {@code @Transactional}, a call from within the same bean bypasses the annotation.
 *
 * <p>A job or a leader that calls the method covers only its own replica's shards, so the call
 * throws {@link IllegalStateException} unless that replica owns all of them. A call from another
 * shard group is only reported.
 *
 * <p>To cache a shard's state in memory, load and drop it in a {@link ShardListener}.
 *
 * <p>Guarantees: those of {@link dev.incumbent.shards.Shards#call}. NOT guaranteed: one run per
 * shard and tick. A shard that is moving can miss a tick or get it twice, so process whatever is
 * pending.
 *
 * <p>A shard that arrives between two ticks, as all do at startup, runs within about a second.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface PerShard {
  /** The name of the shard group, which may have placeholders. */
  String value();
}
