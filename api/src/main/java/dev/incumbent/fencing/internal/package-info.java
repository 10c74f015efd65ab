/** Shared by Incumbent's own modules. Not a supported API. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.fencing.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
