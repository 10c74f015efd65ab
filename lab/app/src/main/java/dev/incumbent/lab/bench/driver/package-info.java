/**
 * Runs a benchmark and reports its result. {@code Comparison} measures the compared systems in
 * alternating rounds, each on new processes. A {@code BenchmarkProcedure} takes one round's
 * measurements and returns the violations that it found. Only Incumbent's violations fail a run.
 */
@NullMarked
package dev.incumbent.lab.bench.driver;

import org.jspecify.annotations.NullMarked;
