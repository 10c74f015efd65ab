package dev.incumbent.locks;

import dev.incumbent.election.Leadership;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LockBody} without the type of its exception, which Kotlin cannot infer.
 *
 * <p>Each lock method has an overload for it. Java chooses the one for {@code LockBody}, because
 * that is the subtype. Kotlin chooses this one, because only its parameter is declared non-null.
 * Both reject null.
 *
 * @param <T> its result
 */
@FunctionalInterface
public interface LockFunction<T extends @Nullable Object> {
  /** See {@link LockBody#run}. */
  T run(Leadership lock) throws Exception;
}
