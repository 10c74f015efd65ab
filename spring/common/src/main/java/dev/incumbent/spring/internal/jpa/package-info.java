/**
 * Keeps a caller's JPA session out of a <i>body</i>: code that runs under a lock or leadership.
 * {@link OpenView} is the only entry point, and loads without JPA. Read {@code SuspendedSession}
 * next. See {@code docs/internals/dependencies.md} for what a new Hibernate version can break.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.jpa;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
