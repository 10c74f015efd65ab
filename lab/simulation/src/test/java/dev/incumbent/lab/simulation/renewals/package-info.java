/**
 * The simulation of idle elections: shared renewals, and notifications that carry the record. Its
 * clients lead many elections for minutes, and some of them run the last release's classes.
 *
 * <p>A seed determines a {@link Plan}, and {@link IdleSimulation} runs it in an {@link IdleWorld}.
 * {@link LeaseJudge} and {@link QueryJudge} compare what the clients believe with what the {@link
 * VersionedStore} did. Of the protocol's code they use only the decoders, in {@link Version}.
 *
 * <p>{@code host} runs one release's client, and {@code port} is its interface to the simulation.
 */
@NullMarked
package dev.incumbent.lab.simulation.renewals;

import org.jspecify.annotations.NullMarked;
