/** Classes of the JDBC fence that must be public. They are not API. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.fence.jdbc.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
