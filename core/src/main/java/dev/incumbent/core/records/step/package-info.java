/**
 * What the private node and its host exchange: a {@link dev.incumbent.core.records.step.StoreEvent}
 * goes in, and a list of {@link dev.incumbent.core.records.step.StoreAction}s comes out. That is
 * one <i>step</i>.
 *
 * <p>This package decides nothing about elections, and uses no other package of {@code records}.
 * All the others get the time and random numbers from it, and act only through it, which keeps them
 * deterministic.
 *
 * <p>Start with {@link dev.incumbent.core.records.step.RecordStep}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.records.step;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
