/** One {@link ScenarioRun} for each scenario, and the probes that they share. */
@NullMarked
package dev.incumbent.gameday.scenario;

import org.jspecify.annotations.NullMarked;
