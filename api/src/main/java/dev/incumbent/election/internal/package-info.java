/** What Incumbent's modules share about elections. Not API. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.election.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
