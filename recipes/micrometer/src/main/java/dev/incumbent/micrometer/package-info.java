/** Micrometer metrics for leaderships and fences. */
@NullMarked
package dev.incumbent.micrometer;

import org.jspecify.annotations.NullMarked;
