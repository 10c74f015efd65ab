package dev.incumbent.fence.mongodb;

import dev.incumbent.coordinators.mongodb.MongoConnection;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceProvider;
import dev.incumbent.spi.FenceSettings;
import java.util.Set;
import org.jetbrains.annotations.ApiStatus;

/** Opens a {@link MongoFence} by a MongoDB connection string and the option {@code scope}. */
@ApiStatus.Internal
public final class MongoFenceProvider implements FenceProvider {
  @Override
  public Set<String> schemes() {
    return Set.of("mongodb", "mongodb+srv");
  }

  @Override
  public Set<String> options() {
    return Set.of(FenceSettings.SCOPE);
  }

  @Override
  public ManagedFence open(CoordinatorUri uri, FenceSettings settings) {
    String scope =
        settings
            .find(FenceSettings.SCOPE)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "fence '%s' has no scope: specify one, such as --scope orders".formatted(uri)));
    MongoConnection connection =
        MongoConnection.of(uri, settings.environment(), settings.timeout());
    return new MongoFence(connection, scope, MongoFence.defaultName(scope), settings.timeout());
  }
}
