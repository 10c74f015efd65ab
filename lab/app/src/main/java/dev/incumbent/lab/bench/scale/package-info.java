/**
 * Measures thousands of elections: the time to acquire them, the time to fail them all over, and
 * the memory that servers need to hold them. In the first two, each election's history is checked.
 */
@NullMarked
package dev.incumbent.lab.bench.scale;

import org.jspecify.annotations.NullMarked;
