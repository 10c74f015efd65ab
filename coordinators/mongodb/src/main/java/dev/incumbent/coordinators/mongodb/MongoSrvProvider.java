package dev.incumbent.coordinators.mongodb;

import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import java.net.URI;
import org.jetbrains.annotations.ApiStatus;

/** Like {@link MongoProvider}, for {@code mongodb+srv://}, whose hosts the driver finds in DNS. */
@ApiStatus.Internal
public final class MongoSrvProvider implements CoordinatorProvider {
  @Override
  public String scheme() {
    return "mongodb+srv";
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    return new MongoProvider().connect(uri, config);
  }
}
