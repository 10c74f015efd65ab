/** Shared by Incumbent's own modules. Not a public API. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
