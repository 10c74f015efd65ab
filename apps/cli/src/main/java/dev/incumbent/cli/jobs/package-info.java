/** Commands that inspect and control an application's scheduled jobs, directly in its database. */
@NullMarked
package dev.incumbent.cli.jobs;

import org.jspecify.annotations.NullMarked;
