@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.leader;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
