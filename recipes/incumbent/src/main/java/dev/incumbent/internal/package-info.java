/** Shared by Incumbent's own modules. Not a public API. */
@NullMarked
package dev.incumbent.internal;

import org.jspecify.annotations.NullMarked;
