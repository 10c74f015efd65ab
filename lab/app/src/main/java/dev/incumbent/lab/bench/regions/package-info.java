/**
 * Measures the built-in cluster and etcd across three emulated regions: write latency, needless
 * leader changes, and failover when the primary region is cut off and returns. It checks that
 * tokens increase and leaderships do not overlap.
 */
@NullMarked
package dev.incumbent.lab.bench.regions;

import org.jspecify.annotations.NullMarked;
