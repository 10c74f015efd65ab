/** Helpers that the tests of several modules share. Never shipped or installed. */
@NullMarked
package dev.incumbent.testing;

import org.jspecify.annotations.NullMarked;
