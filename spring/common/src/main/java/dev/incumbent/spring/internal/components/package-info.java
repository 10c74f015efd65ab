@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.components;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
