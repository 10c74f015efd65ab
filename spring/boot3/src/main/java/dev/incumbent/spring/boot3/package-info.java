/** Auto-configuration that is specific to Spring Boot 3.5. */
@NullMarked
package dev.incumbent.spring.boot3;

import org.jspecify.annotations.NullMarked;
