/** The messages, operations and results that clients, nodes and the log exchange. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.protocol;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
