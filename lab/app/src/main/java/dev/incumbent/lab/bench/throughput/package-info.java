/**
 * Measures fenced writes, acquire-release cycles and session renewals per second, and the overhead
 * of the JDBC fence on a small transaction. The clients check the results that they count, so an
 * incorrect answer fails the run.
 */
@NullMarked
package dev.incumbent.lab.bench.throughput;

import org.jspecify.annotations.NullMarked;
