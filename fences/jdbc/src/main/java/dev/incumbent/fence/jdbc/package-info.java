/**
 * A fence in a SQL database, checked inside the application's own transaction. Start with {@link
 * dev.incumbent.fence.jdbc.FencedDataSource}, or with {@link dev.incumbent.fence.jdbc.JdbcFence}
 * for explicit transactions.
 */
@NullMarked
package dev.incumbent.fence.jdbc;

import org.jspecify.annotations.NullMarked;
