/**
 * Clients of compare-and-set stores. Each client has a private in-process node. {@code
 * dev.incumbent.core.records} makes the node's decisions, and this package executes its store
 * calls.
 *
 * <p>Threading: each client has one thread for decisions and a few for the store's blocking calls.
 */
@NullMarked
package dev.incumbent.client.store;

import org.jspecify.annotations.NullMarked;
