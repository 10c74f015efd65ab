/**
 * A compare-and-set store as the coordinator, and its faults. Each process runs the production
 * private node. The store is a model that can lose replies, apply writes late, return stale reads,
 * roll back and fail over. Every write that takes effect goes to the invariant checks, and {@link
 * DeadProcessScenario} checks the time bound of a takeover (L-1).
 */
@NullMarked
package dev.incumbent.lab.simulation.store;

import org.jspecify.annotations.NullMarked;
