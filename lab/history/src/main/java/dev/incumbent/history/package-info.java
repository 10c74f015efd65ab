/**
 * Recorded histories, their file format, and the rules that check them. The rules depend only on
 * the history, not on the implementation that produced it.
 */
@NullMarked
package dev.incumbent.history;

import org.jspecify.annotations.NullMarked;
