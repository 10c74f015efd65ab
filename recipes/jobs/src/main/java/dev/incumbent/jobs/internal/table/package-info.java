/**
 * The table {@code incumbent_job}. This package decides the SQL for each database ({@code
 * JobTable}), and on which connection and in which transaction it runs ({@code JobTableAccess}).
 *
 * <p>It may use the package {@code schedule}, whose values it reads and writes. It never decides
 * what is due, and takes no part in elections.
 *
 * <p>Start with {@link dev.incumbent.jobs.internal.table.JobTable}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.jobs.internal.table;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
