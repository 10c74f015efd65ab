/** Shared by Incumbent's own modules. Not a supported API. */
@NullMarked
package dev.incumbent.fencing.internal;

import org.jspecify.annotations.NullMarked;
