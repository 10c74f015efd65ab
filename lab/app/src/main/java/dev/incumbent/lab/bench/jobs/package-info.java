/**
 * Measures scheduled and queued jobs under faults and in bursts, with Incumbent and with other
 * schedulers. It checks from the committed rows that each due run takes effect exactly once, and
 * that no stale write passes the fence.
 */
@NullMarked
package dev.incumbent.lab.bench.jobs;

import org.jspecify.annotations.NullMarked;
