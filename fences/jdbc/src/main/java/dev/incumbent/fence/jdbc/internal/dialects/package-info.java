/**
 * Decides which SQL each database gets to lock, read and raise a fence row, and to find and
 * terminate its holders. It runs statements on the connection that it is given, and never borrows
 * one. It may use {@code drivers}.
 *
 * <p>Start with {@code FenceDialect}, which has one implementation per database. {@code FenceTable}
 * has the statements that all share, and {@code DialectSource} detects the product. {@code
 * SqlCommands} classifies the application's SQL.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.fence.jdbc.internal.dialects;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
