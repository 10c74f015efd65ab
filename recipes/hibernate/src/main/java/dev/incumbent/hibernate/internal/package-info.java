/**
 * Keeps Hibernate from giving old rows to a <i>body</i>: code that runs under a lock or leadership.
 * Spring and Quarkus call {@link BodySessions}; read {@code SharedSession} next. Hibernate itself
 * loads {@link SessionListeners} and {@link CacheBypass}, as services. See {@code
 * docs/internals/dependencies.md} for what a new Hibernate version can break.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.hibernate.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
