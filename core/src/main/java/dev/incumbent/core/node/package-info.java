/**
 * The session host: the pure logic that turns a node's stream, log and clock events into actions.
 */
@NullMarked
package dev.incumbent.core.node;

import org.jspecify.annotations.NullMarked;
