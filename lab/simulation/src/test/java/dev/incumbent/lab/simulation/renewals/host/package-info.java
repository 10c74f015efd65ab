/** Runs the production client. These classes are loaded again for the last release. */
@NullMarked
package dev.incumbent.lab.simulation.renewals.host;

import org.jspecify.annotations.NullMarked;
