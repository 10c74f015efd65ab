/**
 * The beans behind the annotations. Start with {@code BeanDiscovery}, which adds them to an
 * application. {@code LeaderMethods} and {@code LeaderInterceptor} adapt Quarkus to the engine in
 * {@code dev.incumbent.internal.leader}, which has the rules of {@code LeaderOnly}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.quarkus.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
