@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.shards;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
