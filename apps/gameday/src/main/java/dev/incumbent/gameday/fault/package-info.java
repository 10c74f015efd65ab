/** Finds local processes and networks, injects faults into them, and rolls the faults back. */
@NullMarked
package dev.incumbent.gameday.fault;

import org.jspecify.annotations.NullMarked;
