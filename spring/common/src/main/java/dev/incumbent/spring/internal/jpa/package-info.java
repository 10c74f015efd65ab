/**
 * Finds the JPA and MyBatis sessions of the caller of a <i>body</i>: code that runs under a lock or
 * leadership. What happens to a JPA session is in the module {@code recipes/hibernate}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.spring.internal.jpa;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
