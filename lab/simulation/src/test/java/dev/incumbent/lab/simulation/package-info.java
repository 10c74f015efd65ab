/**
 * Tests of the simulation itself: it finds no violation in the production code, a seed always gives
 * the same run, and it detects each deliberate defect.
 */
@NullMarked
package dev.incumbent.lab.simulation;

import org.jspecify.annotations.NullMarked;
