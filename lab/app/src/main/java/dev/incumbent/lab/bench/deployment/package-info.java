/**
 * Starts the three servers and three candidates of a compared system, and injects faults into them.
 * The interfaces are implemented here for the built-in cluster, whose deployments record every
 * grant and fault, and check that history at the end.
 */
@NullMarked
package dev.incumbent.lab.bench.deployment;

import org.jspecify.annotations.NullMarked;
