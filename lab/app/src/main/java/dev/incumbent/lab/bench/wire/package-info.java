/**
 * Load generators that speak the built-in cluster's wire protocol directly. They bypass the real
 * client, which uses a connection per session and a thread per leadership, so that only the
 * coordinator is measured. They check its acknowledgements, and that no session ends before its
 * TTL.
 */
@NullMarked
package dev.incumbent.lab.bench.wire;

import org.jspecify.annotations.NullMarked;
