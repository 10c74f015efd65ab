@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.datasource;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
