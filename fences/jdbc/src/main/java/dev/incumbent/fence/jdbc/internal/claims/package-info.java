/**
 * Decides how a fence row is raised by a claim or a move: how long to wait for it, and which
 * sessions to terminate if they hold it. It works on borrowed connections, never in the
 * application's transaction. It may use {@code connections}, {@code dialects} and {@code drivers}.
 *
 * <p>Start with {@code ChangeRun}, which applies a {@code FenceChange} within a deadline: {@code
 * ChangeAttempt} updates the row, and once {@code ChangeRun} has waited briefly, {@code
 * HolderEviction} terminates the sessions that block it. {@code ClaimSurvey} finds out which
 * sessions a claim may terminate. {@code ClaimReceipts} recognizes a claim that came with its
 * grant, and {@code ClaimConfirmation} reads whether a claim is still the latest.
 *
 * <p>{@code FenceDatabase} holds what exists once per fence. {@code ClaimTurn} decides how long a
 * claim waits for a connection. A grant claims the fence through the coordinator's {@code
 * JointClaims}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.fence.jdbc.internal.claims;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
