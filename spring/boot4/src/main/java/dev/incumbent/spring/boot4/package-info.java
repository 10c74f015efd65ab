/** Auto-configuration that is specific to Spring Boot 4. */
@NullMarked
package dev.incumbent.spring.boot4;

import org.jspecify.annotations.NullMarked;
