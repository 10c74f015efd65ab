/**
 * Decides whether a writer's token may commit, and what a failed commit means: rejected, rolled
 * back or unknown. It locks and reads fence rows, and never changes them. It may use every package
 * except {@code datasource}.
 *
 * <p>Start with {@code FenceRowCheck}, which compares the locked row with a {@code FencedWriter}.
 * {@code FencedTransaction} covers the steps from there to the commit, and {@code
 * GuardedConnection} keeps a {@code SqlWork} from ending the transaction early. {@code
 * FenceStatements} has the check for clients in other languages.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.fence.jdbc.internal.check;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
