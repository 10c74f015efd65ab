/** Code that Incumbent's own modules share. Not supported for other use. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spi.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
