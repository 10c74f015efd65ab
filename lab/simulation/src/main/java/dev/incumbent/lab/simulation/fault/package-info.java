/**
 * The faults and operator actions that a seed can schedule, and their injection and healing. Faults
 * of processes, clocks and the network are implemented here. Those of a coordinator are in {@code
 * cluster} and {@code store}.
 */
@NullMarked
package dev.incumbent.lab.simulation.fault;

import org.jspecify.annotations.NullMarked;
