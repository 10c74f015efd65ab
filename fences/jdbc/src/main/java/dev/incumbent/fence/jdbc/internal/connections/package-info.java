/**
 * Decides how a connection is borrowed, reserved, returned and aborted, also inside JTA and after a
 * database failover. It knows no fence row. It may use {@code dialects} and {@code drivers}.
 *
 * <p>Start with {@code BorrowedConnection}, which jobs use too. It returns a connection in the
 * state in which it came. {@code ReservedConnection} keeps one for claims. {@code
 * LeaderConnections} aborts those of abandoned work, unless their {@code ConnectionLoan} is over.
 * {@code FailoverWatch} aborts a {@code WatchedConnection} whose server has been replaced,
 * according to {@code PrimaryProbe} and {@code ServerIdentities}.
 *
 * <p>{@code JtaEnlistment} detects that a transaction manager has committed. The coordinator's
 * {@code DriverConnections} ends a connection.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.fence.jdbc.internal.connections;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
