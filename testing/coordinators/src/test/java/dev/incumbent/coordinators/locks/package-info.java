/**
 * Fenced locks in real processes that are paused and killed, while their coordinator fails over.
 */
@NullMarked
package dev.incumbent.coordinators.locks;

import org.jspecify.annotations.NullMarked;
