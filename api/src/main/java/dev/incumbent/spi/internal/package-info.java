/** Code that Incumbent's own modules share. Not supported for other use. */
@NullMarked
package dev.incumbent.spi.internal;

import org.jspecify.annotations.NullMarked;
