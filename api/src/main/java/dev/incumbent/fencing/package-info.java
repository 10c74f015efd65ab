/** Fencing tokens, grant ids, and the interfaces for fences, which reject stale tokens. */
@NullMarked
package dev.incumbent.fencing;

import org.jspecify.annotations.NullMarked;
