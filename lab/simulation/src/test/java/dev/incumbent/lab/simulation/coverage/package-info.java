/** The table that shows how much of the protocol code the simulation runs. */
@NullMarked
package dev.incumbent.lab.simulation.coverage;

import org.jspecify.annotations.NullMarked;
