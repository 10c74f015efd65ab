@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.jobs;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
