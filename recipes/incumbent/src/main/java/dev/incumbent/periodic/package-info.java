/**
 * Scheduled jobs, shared by {@code incumbent run} and {@code LeadOptions.every}: when a run is due,
 * how its outcome is stored in the election, and when a job is overdue. Not a public API.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.periodic;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
