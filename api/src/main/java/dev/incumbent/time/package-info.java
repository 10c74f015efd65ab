/**
 * The interfaces for time and randomness. The protocol reads clocks and generates random numbers
 * only through them.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.time;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
