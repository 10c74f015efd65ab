/**
 * Measures how long five members take to balance their shards after a start, a drain, a join and a
 * crash, and the load that they put on the store. A run fails if the shards do not balance in time.
 * {@code RoutedBenchmark} counts what deployments and faults cost a service with state.
 */
@NullMarked
package dev.incumbent.lab.bench.shards;

import org.jspecify.annotations.NullMarked;
