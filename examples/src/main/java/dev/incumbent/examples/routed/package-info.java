/** A service that keeps each shard's state in memory, and routes requests to its owner. */
@NullMarked
package dev.incumbent.examples.routed;

import org.jspecify.annotations.NullMarked;
