/** Immutable collections that share structure, so that a state and its successor cost little. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.machine.persistent;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
