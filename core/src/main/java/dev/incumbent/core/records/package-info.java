/**
 * Elections on any store that supports compare-and-set on a record. This is the pure protocol that
 * all {@link dev.incumbent.store.LeaseStore} adapters share.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.records;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
