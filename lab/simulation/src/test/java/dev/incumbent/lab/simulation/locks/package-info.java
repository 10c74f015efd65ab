/**
 * Simulates the calls of a wide lock group on a store that accepts unread grants, as PostgreSQL
 * does. Start with {@link dev.incumbent.lab.simulation.locks.WideLockSimulation}.
 */
@NullMarked
package dev.incumbent.lab.simulation.locks;

import org.jspecify.annotations.NullMarked;
