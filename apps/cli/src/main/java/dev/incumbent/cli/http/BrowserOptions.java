package dev.incumbent.cli.http;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.output.HttpPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Where a command serves the dashboard. */
public final class BrowserOptions {
  /** Lets the operating system choose a free port. */
  public static final int ANY_PORT = 0;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description =
          "Serve the dashboard at this address. Anyone who can connect can read it. Default: 127.0.0.1, at port 7470 for 'ui' and at a free port for 'dev', with a random token in the link.")
  private @Nullable Address http;

  @Option(
      names = "--allow-host",
      paramLabel = "NAME",
      converter = HostConverter.class,
      description =
          "Also answer requests for this host name, such as a reverse proxy's, and require no token. Repeatable. IP addresses, localhost and the host of --http are always allowed.")
  private List<String> allowed = new ArrayList<>();

  /**
   * Serves the pages until the result is closed. Unless the operator has chosen who may connect,
   * their paths start with a token, which keeps the host's other users out.
   */
  public BrowserSite serve(
      int defaultPort, Map<String, HttpPage.Route> pages, Map<String, String> environment) {
    boolean isShared = http != null || !allowed.isEmpty() || LocalUsers.areAllAllowed(environment);
    return new BrowserSite(
        http == null ? new Address("127.0.0.1", defaultPort) : http, allowed, !isShared, pages);
  }

  static final class HostConverter implements ITypeConverter<String> {
    @Override
    public String convert(String value) {
      try {
        return Address.parse(value + ":1").host();
      } catch (IllegalArgumentException _) {
        throw new TypeConversionException(
            "'" + value + "' is not a host name: expected one without a scheme, port or wildcard");
      }
    }
  }
}
