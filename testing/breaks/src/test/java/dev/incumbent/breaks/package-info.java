/** Checks that the fault runs detect each seeded bug. */
@NullMarked
package dev.incumbent.breaks;

import org.jspecify.annotations.NullMarked;
