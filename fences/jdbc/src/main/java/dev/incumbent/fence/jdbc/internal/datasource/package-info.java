/**
 * Decides <i>when</i> the application's own JDBC calls are checked: which leaderships and tasks a
 * statement belongs to, and where its transaction starts and ends. These are the proxies behind a
 * {@code FencedDataSource}'s connections. They may use every other package, and leave the verdict
 * on a fence row to {@code check}.
 *
 * <p>Start with {@code FencedConnection}, which finds each statement's leaderships ({@code
 * NestedWriters}), and {@code ConnectionTransaction}, which moves through a {@code
 * TransactionState}. In autocommit mode, a statement is an {@code AutocommitCall} or a {@code
 * StreamedQuery}. {@code TransactionTasks} checks the tasks that a leader has started, {@code
 * DriverSession} finds work that has bypassed the proxies, and {@code AuditedStatements} reports to
 * audits. {@code ChangedRows} and {@code JtaWrites} find the commits that have written. All
 * connections share a {@code DataSourceState}, with its {@code ElectionRows}.
 *
 * <p>{@code TransactionLock} locks a transaction's rows, and {@code TransactionPrelude} knows which
 * statements may precede the check. A task is checked by {@code TaskCheck} or {@code
 * JtaTaskChecks}, against the work that {@code Lineage} or {@code ParallelStreams} finds.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.fence.jdbc.internal.datasource;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
