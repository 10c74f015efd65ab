/** What Incumbent's modules share about stores. Not API. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.store.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
