/** Counts the protocol's {@code if} conditions that hold in no simulation. */
@NullMarked
package dev.incumbent.lab.simulation.conditions;

import org.jspecify.annotations.NullMarked;
