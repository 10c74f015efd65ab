/** The threads, pools and timers of all modules, which survive a failed thread start. Not API. */
@NullMarked
package dev.incumbent.threads.internal;

import org.jspecify.annotations.NullMarked;
