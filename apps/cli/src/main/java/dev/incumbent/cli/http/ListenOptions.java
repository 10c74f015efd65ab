package dev.incumbent.cli.http;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.output.HttpPage;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The required {@code --http} of a command whose purpose is to serve pages. */
public final class ListenOptions {
  @Option(
      names = "--http",
      required = true,
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description = "Serve /metrics, /health and /ready at this address.")
  private @Nullable Address http;

  /** Serves the pages at that address until the result is closed. */
  public HttpPages serve(SortedMap<String, Supplier<HttpPage>> pages) {
    return HttpPages.serve(Objects.requireNonNull(http), pages);
  }

  public String url() {
    return "http://" + http;
  }
}
