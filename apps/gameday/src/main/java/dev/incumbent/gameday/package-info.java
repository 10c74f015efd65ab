/**
 * Game days: {@link GameDay} injects a fault into a running election, observes it, rolls it back,
 * and checks the rules. Only the command line uses these packages.
 *
 * <p>Each package uses only those listed before it. This one uses all but {@code report}.
 *
 * <ul>
 *   <li>{@code config}: the settings and SLOs.
 *   <li>{@code observation}: the initial state and the timeline.
 *   <li>{@code check}: preconditions and rules.
 *   <li>{@code fault}: killing, pausing and partitioning.
 *   <li>{@code scenario}: the steps of each scenario.
 *   <li>{@code report}: text, JSON and HTML.
 * </ul>
 */
@NullMarked
package dev.incumbent.gameday;

import org.jspecify.annotations.NullMarked;
