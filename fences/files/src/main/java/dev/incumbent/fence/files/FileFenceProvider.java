package dev.incumbent.fence.files;

import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceProvider;
import dev.incumbent.spi.FenceSettings;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jetbrains.annotations.ApiStatus;

/** Opens a {@link FileFence} by a URI of the form {@code file:///DIRECTORY}. It has no options. */
@ApiStatus.Internal
public final class FileFenceProvider implements FenceProvider {
  private static final Pattern ABSOLUTE = Pattern.compile("file:(?://)?(/(?!/)[^?#]*)");

  @Override
  public Set<String> schemes() {
    return Set.of("file");
  }

  @Override
  public ManagedFence open(CoordinatorUri uri, FenceSettings settings) {
    if (System.getProperty("os.name").startsWith("Windows")) {
      throw new IllegalArgumentException(
          "the file fence cannot run on Windows. Use WSL or a Linux container, or another fence");
    }
    Matcher path = ABSOLUTE.matcher(uri.text());
    if (!path.matches()) {
      throw new IllegalArgumentException(
          "fence '%s' is not an absolute local path: expected file:///DIRECTORY,".formatted(uri)
              + " without a host or parameters");
    }
    return FileFence.of(Path.of(CoordinatorUri.decode(path.group(1))));
  }
}
