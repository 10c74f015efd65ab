/** What the command line, the agent and monitoring all write: lines, HTTP responses, metrics. */
@NullMarked
package dev.incumbent.output;

import org.jspecify.annotations.NullMarked;
