package dev.incumbent.examples.files;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** Connects to {@code files:/path/to/directory}. See {@link FilesStore} for the limitations. */
public final class FilesProvider implements CoordinatorProvider {
  @Override
  public String scheme() {
    return "files";
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    String path = uri.getPath();
    if (path == null
        || !path.startsWith("/")
        || uri.getRawAuthority() != null
        || uri.getRawQuery() != null
        || uri.getRawFragment() != null) {
      throw new IllegalArgumentException(
          "coordinator '"
              + uri
              + "' is malformed: use files:/path/to/directory, with %20 for a space");
    }
    Path folder = Path.of(path);
    if (!Files.isDirectory(folder)) {
      throw new IllegalArgumentException(
          "coordinator '"
              + uri
              + "': directory "
              + folder
              + " does not exist: create it, or mount its disk");
    }
    FilesStore store = new FilesStore(folder, StoreCoordinators.callTimeout(config));
    try {
      return StoreCoordinators.connect(store, config, "files:" + folder);
    } catch (IllegalArgumentException e) {
      store.close();
      throw e;
    }
  }
}
