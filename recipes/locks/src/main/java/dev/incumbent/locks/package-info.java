/** Fenced locks on keys and names. Start with {@link dev.incumbent.locks.Locks}. */
@NullMarked
package dev.incumbent.locks;

import org.jspecify.annotations.NullMarked;
