/** Versioned binary encoding of commands, messages and snapshots. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.codec;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
