/**
 * The interface that a backend implements to hold elections: one record per election, updated by
 * compare-and-set.
 */
@NullMarked
package dev.incumbent.store;

import org.jspecify.annotations.NullMarked;
