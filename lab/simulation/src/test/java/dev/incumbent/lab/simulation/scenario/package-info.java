/**
 * The scenarios that explain the protocol, run by the production code and compared with their
 * transcripts.
 */
@NullMarked
package dev.incumbent.lab.simulation.scenario;

import org.jspecify.annotations.NullMarked;
