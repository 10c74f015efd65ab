/**
 * Measures the servers themselves: their startup and restart times, and their resource usage under
 * sustained load. The soak checks that memory, threads, file descriptors, log and snapshots do not
 * grow (I14).
 */
@NullMarked
package dev.incumbent.lab.bench.servers;

import org.jspecify.annotations.NullMarked;
