/**
 * Decides which data source holds the elections and is fenced, and how its pool is sized and
 * shared. The fence's SQL is in the module {@code fences/jdbc}.
 *
 * <p>Start with {@code ApplicationDatabase}, which chooses the data source.
 *
 * <ul>
 *   <li><b>The fence:</b> {@code FencedDataSourcePostProcessor} wraps the bean. {@code
 *       TransactionAwareBean} and {@code ReplacedTarget} put the fence below a transaction-aware
 *       proxy, and {@code Routers} recognizes routing data sources. {@code TestTableAccess} lets an
 *       unfenced test write to protected tables.
 *   <li><b>Startup:</b> {@code DatabaseSetup} checks the pool and the database user. {@code
 *       DefaultPool} enlarges Spring Boot's pool if its size is unset, and {@code PoolBudget}
 *       divides it. {@code DeferredCoordinator} connects at first use. {@code OwnIncumbentSetup}
 *       serves an application that connects by itself.
 * </ul>
 *
 * <p>It may replace the data source bean, and change its pool and transaction managers. It uses no
 * other feature.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.datasource;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
