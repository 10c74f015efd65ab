/**
 * Collects the leaderships that candidates report, and checks the guarantees during a benchmark:
 * tokens increase, and leaderships do not overlap. For Incumbent, each leadership must also match a
 * grant that an observer saw, and the history must pass the history checker.
 */
@NullMarked
package dev.incumbent.lab.bench.checks;

import org.jspecify.annotations.NullMarked;
