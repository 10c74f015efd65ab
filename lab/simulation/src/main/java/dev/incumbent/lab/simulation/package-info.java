/**
 * A deterministic simulation of the production protocol code in virtual time. A seed determines a
 * {@link SimScenario}: the coordinator, the processes and a fault schedule. {@link Simulation} runs
 * it in a {@link SimWorld}, and checks the invariants of {@code docs/spec.md} after every event.
 * {@link SimSoak} runs many seeds.
 *
 * <p>Start with {@link Simulation}, and then read {@code check}. Processes and coordinators see
 * only the {@link SimEnvironment}.
 *
 * <ul>
 *   <li>{@code check}: the invariants.
 *   <li>{@code churn}: a second simulation in the same world, with impatient users.
 *   <li>{@code fault}: the kinds of fault, and their injection.
 *   <li>{@code client}: the application processes, which run the production client.
 *   <li>{@code workload}: what those processes do, and the fenced storage that they write to.
 *   <li>{@code cluster} and {@code store}: the two kinds of coordinator.
 *   <li>{@code runtime}: time, randomness, machines and the network.
 *   <li>{@code election}: the election lab, which compares algorithms.
 * </ul>
 */
@NullMarked
package dev.incumbent.lab.simulation;

import org.jspecify.annotations.NullMarked;
