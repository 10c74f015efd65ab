/** A replacement for Curator's {@code LeaderLatch}, and a service that forwards to its leader. */
@NullMarked
package dev.incumbent.examples.latch;

import org.jspecify.annotations.NullMarked;
