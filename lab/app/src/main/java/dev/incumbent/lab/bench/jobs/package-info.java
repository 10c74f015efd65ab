/** Scheduled jobs under faults and in bursts, with Incumbent and with other schedulers. */
@NullMarked
package dev.incumbent.lab.bench.jobs;

import org.jspecify.annotations.NullMarked;
