/**
 * Elections in a SQL database: one row per election, updated by compare-and-set. The lease logic is
 * in {@code dev.incumbent.core.records}.
 */
@NullMarked
package dev.incumbent.coordinators.jdbc;

import org.jspecify.annotations.NullMarked;
