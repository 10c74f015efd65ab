/**
 * Observes the calls of locks, and changes no result. {@code KeyOperands} finds the values in a key
 * expression whose text can differ between equal keys. {@code LockCounts} counts the calls for
 * Actuator.
 *
 * <p>To follow a call, start with the parent's {@code ClusterLockInterceptor}. Waiting and
 * releasing are in the module {@code recipes/locks}. This package uses no other feature, and no
 * store.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.locks;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
