@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.tasks;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
