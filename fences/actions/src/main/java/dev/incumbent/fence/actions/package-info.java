/**
 * Fencing actions that require only the JDK: run a command, call an HTTP service, or kill a local
 * process.
 */
@NullMarked
package dev.incumbent.fence.actions;

import org.jspecify.annotations.NullMarked;
