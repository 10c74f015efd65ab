/**
 * What the JDBC fence's packages and other modules share, such as its error messages in {@code
 * FenceRefusals}. It is not API.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.fence.jdbc.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
