/**
 * Leader election for Spring Boot applications. Start with {@link dev.incumbent.spring.LeaderOnly}.
 */
@NullMarked
package dev.incumbent.spring;

import org.jspecify.annotations.NullMarked;
