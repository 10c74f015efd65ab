/** What the JDBC coordinator, the JDBC fence and jobs share. Not API. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.coordinators.jdbc.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
