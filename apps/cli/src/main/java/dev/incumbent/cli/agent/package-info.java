/** {@code incumbent agent}: its options, and the fences that they name. */
@NullMarked
package dev.incumbent.cli.agent;

import org.jspecify.annotations.NullMarked;
