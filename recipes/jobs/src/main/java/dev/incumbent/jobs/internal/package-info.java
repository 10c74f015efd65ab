/** The agent's access to jobs. Not a supported API. */
@NullMarked
package dev.incumbent.jobs.internal;

import org.jspecify.annotations.NullMarked;
