/** The types that the simulation shares with every release. They use only the JDK's. */
@NullMarked
package dev.incumbent.lab.simulation.renewals.port;

import org.jspecify.annotations.NullMarked;
