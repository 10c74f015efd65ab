/**
 * Calls to the store. This package decides when a call may start ({@code CallWindow}, {@code
 * StoreRetryTimer}), and passes each result to its caller. From the replies it concludes whether
 * the store has failed over ({@code ServerChanges}), keeps rejecting a call ({@code StoreDenials}),
 * or was not read for too long ({@code ReadContinuity}).
 *
 * <p>It may use only the package {@code step}. It decides nothing from a record's contents. {@code
 * KnownRecord} and {@code PendingWrite} are the values of a read and a write, which both layers
 * above share.
 *
 * <p>{@code CarriedRecords} decides when a notification replaces a read.
 *
 * <p>Start with {@link dev.incumbent.core.records.call.StoreCallTable}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.records.call;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
