/**
 * Decides how to call one JDBC driver, pooler or pool beyond what JDBC specifies. It knows no fence
 * row or leadership, and uses no other package of the fence.
 *
 * <p>Start with {@code DriverProxy}, which forwards calls to a driver's object, and {@code
 * UnnamedStatements}, through which the fence runs its own SQL. {@code PostgresDriver}, {@code
 * MysqlLocators}, {@code PgpoolProbe} and {@code DruidWall} each handle one product.
 *
 * <p>What the coordinator needs too is in its package {@code internal}: {@code SqlStates}
 * classifies errors, and {@code ApplicationPool} knows HikariCP and the other pools.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.fence.jdbc.internal.drivers;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
