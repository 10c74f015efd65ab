/** The threads, pools and timers of all modules, which survive a failed thread start. Not API. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.threads.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
