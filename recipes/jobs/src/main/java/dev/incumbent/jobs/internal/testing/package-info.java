/** What the frameworks need for an application's tests of its jobs. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.jobs.internal.testing;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
