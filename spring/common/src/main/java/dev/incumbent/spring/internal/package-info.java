/** What the starter's packages share. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
