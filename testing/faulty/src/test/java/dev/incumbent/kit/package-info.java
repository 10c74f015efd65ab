/** Runs the kits as their users do. */
@NullMarked
package dev.incumbent.kit;

import org.jspecify.annotations.NullMarked;
