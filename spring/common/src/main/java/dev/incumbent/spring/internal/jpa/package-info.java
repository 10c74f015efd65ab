/**
 * Decides what happens to the transaction, connections and JPA or MyBatis sessions of the caller of
 * a <i>body</i>: code that runs under a lock or leadership. What happens inside a JPA session is in
 * the module {@code recipes/hibernate}.
 *
 * <p>Start with {@code OpenView}, which shares the caller's sessions with the body, and reads them
 * again in {@code ManagerTransactions}. {@code BodyConnections} releases what the body has bound.
 * {@code CallerTransaction} fences an open transaction that the body joins, and {@code
 * FinishedTransaction} recognizes one that is only calling its listeners.
 *
 * <p>It touches what Spring has bound to the current thread, and uses no other feature. Callers
 * first check that Spring's transaction support is present.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.jpa;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
