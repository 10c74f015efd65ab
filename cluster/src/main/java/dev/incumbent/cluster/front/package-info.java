/** A node's front port, and its connections to the front ports of its peers. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.cluster.front;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
