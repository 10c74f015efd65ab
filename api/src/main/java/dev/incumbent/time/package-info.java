/**
 * The interfaces for time and randomness. The protocol reads clocks and generates random numbers
 * only through them.
 */
@NullMarked
package dev.incumbent.time;

import org.jspecify.annotations.NullMarked;
