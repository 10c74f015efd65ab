/** Lease timings, and the calculation of how long a leadership is valid. */
@NullMarked
package dev.incumbent.lease;

import org.jspecify.annotations.NullMarked;
