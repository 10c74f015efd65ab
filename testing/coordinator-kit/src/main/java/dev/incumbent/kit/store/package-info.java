/**
 * The conformance tests for a {@link dev.incumbent.store.LeaseStore}, and an in-memory store with
 * scriptable replies.
 */
@NullMarked
package dev.incumbent.kit.store;

import org.jspecify.annotations.NullMarked;
