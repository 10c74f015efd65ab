package dev.incumbent.spring;

import dev.incumbent.shards.Shards;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * What can be set under {@code incumbent.shards.NAME}: see the methods of {@link Shards.Builder}.
 *
 * @param joinWhenReady whether to join only once the application has accepted traffic. By default,
 *     a group with an address waits for that, but not indefinitely
 */
@ApiStatus.Internal
public record ShardGroupProperties(
    int count,
    @Nullable Integer previousCount,
    @Nullable String address,
    @Nullable Integer maxMoves,
    @Nullable Duration initialDelay,
    @Nullable Duration drainTimeout,
    @Nullable Duration rebalanceDelay,
    @Nullable Boolean joinWhenReady) {

  static Map<String, ShardGroupProperties> bind(Environment environment) {
    return Binder.get(environment)
        .bind("incumbent.shards", Bindable.mapOf(String.class, ShardGroupProperties.class))
        .orElseGet(Map::of);
  }

  void applyTo(Shards.Builder builder) {
    builder.count(count);
    Optional.ofNullable(previousCount).ifPresent(builder::previousCount);
    Optional.ofNullable(address).ifPresent(builder::address);
    Optional.ofNullable(maxMoves).ifPresent(builder::maxMoves);
    Optional.ofNullable(initialDelay).ifPresent(builder::initialDelay);
    Optional.ofNullable(drainTimeout).ifPresent(builder::drainTimeout);
    Optional.ofNullable(rebalanceDelay).ifPresent(builder::rebalanceDelay);
  }
}
