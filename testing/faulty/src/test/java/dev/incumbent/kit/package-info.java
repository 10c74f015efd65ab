/** Runs the kits through JUnit, as their users do. */
@NullMarked
package dev.incumbent.kit;

import org.jspecify.annotations.NullMarked;
