/**
 * The {@code bench} command and its catalogue of benchmarks.
 *
 * <p>{@code driver} runs a benchmark on each compared system. {@code deployment} and {@code peers}
 * start the systems, {@code candidate} and {@code wire} are the programs of their child processes,
 * and {@code checks} verifies the guarantees during a run. Each other package has the benchmarks of
 * one subject.
 */
@NullMarked
package dev.incumbent.lab.bench;

import org.jspecify.annotations.NullMarked;
