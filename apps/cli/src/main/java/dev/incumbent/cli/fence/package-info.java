/** Commands that access a fence directly in its store, not through a coordinator. */
@NullMarked
package dev.incumbent.cli.fence;

import org.jspecify.annotations.NullMarked;
