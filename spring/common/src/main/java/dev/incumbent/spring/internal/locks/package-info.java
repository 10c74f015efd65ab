@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.locks;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
