/**
 * What the agent, the command line and the starter need of jobs, and what all packages of jobs
 * share: {@code JobSettings} and the log. Not a supported API.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.jobs.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
