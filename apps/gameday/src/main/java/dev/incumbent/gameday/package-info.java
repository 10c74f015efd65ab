/**
 * Game days: inject a fault into a running election, observe it, roll it back, check the rules, and
 * report.
 */
@NullMarked
package dev.incumbent.gameday;

import org.jspecify.annotations.NullMarked;
