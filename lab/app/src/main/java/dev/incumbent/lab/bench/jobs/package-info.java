/** {@code bench jobs}: scheduled jobs under faults, with Incumbent and with other schedulers. */
@NullMarked
package dev.incumbent.lab.bench.jobs;

import org.jspecify.annotations.NullMarked;
