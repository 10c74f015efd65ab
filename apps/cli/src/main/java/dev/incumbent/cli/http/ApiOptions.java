package dev.incumbent.cli.http;

import dev.incumbent.agent.ApiAccess;
import dev.incumbent.agent.ApiServer;
import dev.incumbent.cluster.folder.Address;
import java.io.File;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where {@code agent} listens, and who may call it. */
public final class ApiOptions {
  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description =
          "Listen at this address. Any other than loopback requires --token-file. "
              + "Default: 127.0.0.1:7460.")
  private Address http = new Address("127.0.0.1", 7460);

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "Require the bearer token in this file, which has at least 16 characters. "
              + "A change takes effect without a restart. Default: the agent creates "
              + "~/.incumbent/agent-PORT.token, unless INCUMBENT_ALLOW_ALL_USERS is true.")
  private @Nullable Path tokenFile;

  /** Binds the address, but does not serve requests yet. */
  public ApiServer bind(int maxConnections, Map<String, String> environment) {
    InetSocketAddress address = new InetSocketAddress(http.host(), http.port());
    if (tokenFile == null && !address.isUnresolved() && !address.getAddress().isLoopbackAddress()) {
      throw new IllegalArgumentException(
          "--http '" + http + "' is not a loopback address. Add --token-file FILE");
    }
    // Before the address is bound, so that an application that can connect finds the token.
    ApiAccess access =
        tokenFile != null || LocalUsers.areAllAllowed(environment)
            ? new ApiAccess(Optional.ofNullable(tokenFile))
            : ApiAccess.ofUser(home(environment), http.port());
    return new ApiServer(() -> HttpPages.bind(http, maxConnections), access, maxConnections);
  }

  /** As the libraries find it. Java's {@code user.home} alone ignores the environment. */
  private static Path home(Map<String, String> environment) {
    String home = environment.getOrDefault(File.separatorChar == '/' ? "HOME" : "USERPROFILE", "");
    return Path.of(home.isEmpty() ? System.getProperty("user.home") : home);
  }

  public String url() {
    return "http://" + http;
  }
}
