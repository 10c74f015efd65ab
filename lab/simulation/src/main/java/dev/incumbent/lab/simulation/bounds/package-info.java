/** Checks that planned changes of leadership, and fast failover, are as quick as promised. */
@NullMarked
package dev.incumbent.lab.simulation.bounds;

import org.jspecify.annotations.NullMarked;
