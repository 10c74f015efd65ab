/**
 * The replicated state machine of the built-in cluster, and its variant for the record of a single
 * election.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.machine;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
