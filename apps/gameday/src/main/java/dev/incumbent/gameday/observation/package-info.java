/** What the coordinator reports: the state before the fault, and the timeline of events. */
@NullMarked
package dev.incumbent.gameday.observation;

import org.jspecify.annotations.NullMarked;
