/** Formats a game day's plan and results as text, JSON and HTML. */
@NullMarked
package dev.incumbent.gameday.report;

import org.jspecify.annotations.NullMarked;
