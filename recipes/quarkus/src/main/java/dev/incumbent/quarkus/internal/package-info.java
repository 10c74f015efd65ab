/** The beans behind the annotations. {@code BeanDiscovery} adds them to an application. */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.quarkus.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
