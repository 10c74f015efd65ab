/**
 * The session host: the pure logic that turns a node's stream, log and clock events into actions.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.node;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
