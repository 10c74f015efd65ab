/**
 * Failures and exceptions. Each indicates whether the change was not applied, its outcome is
 * unknown, or the leadership is lost.
 */
@NullMarked
package dev.incumbent.error;

import org.jspecify.annotations.NullMarked;
