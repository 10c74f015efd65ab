/** What the agent, the command line and the starter need of jobs. Not a supported API. */
@NullMarked
package dev.incumbent.jobs.internal;

import org.jspecify.annotations.NullMarked;
