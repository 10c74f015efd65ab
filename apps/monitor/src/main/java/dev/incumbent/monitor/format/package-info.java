/** The text and JSON forms of elections, jobs and nodes. */
@NullMarked
package dev.incumbent.monitor.format;

import org.jspecify.annotations.NullMarked;
