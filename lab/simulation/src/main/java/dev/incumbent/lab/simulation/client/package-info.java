/**
 * The application processes. Each runs the production client and promotion protocols, and performs
 * their actions as the threads of the real client do. It reports each start and end of work (I8,
 * S-4), each observed event (I13) and each result of a key operation (I4, I6) to the invariant
 * checks.
 */
@NullMarked
package dev.incumbent.lab.simulation.client;

import org.jspecify.annotations.NullMarked;
