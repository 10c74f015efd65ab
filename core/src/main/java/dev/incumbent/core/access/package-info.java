/** Who a connection to the built-in cluster belongs to, and what it may do. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.access;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
