package dev.incumbent.cli.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.output.HttpPage;
import dev.incumbent.output.HttpPage.Route;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves read-only pages to browsers, and keeps other sites in the same browser from reading them.
 *
 * <p>A site can point its own name at this server (DNS rebinding), so a request must name an IP
 * address or a known host. Its port is not compared, because a tunnel changes it.
 *
 * <p>A token is in the path and not in a cookie, which a browser would send to every port of the
 * host, and so to other users' servers.
 */
public final class BrowserSite implements AutoCloseable {
  private static final int BAD_REQUEST = 400;
  private static final int FORBIDDEN = 403;
  private static final int TOKEN_BYTES = 16;
  private static final Pattern HOST =
      Pattern.compile("(\\[[0-9a-f:.]+]|[-0-9a-z._]+)(:[0-9]{1,5})?");
  private static final Pattern IP_ADDRESS = Pattern.compile("\\[.*]|[0-9]{1,3}(\\.[0-9]{1,3}){3}");

  /** Trusted Types make the browser reject any assignment of text as markup. */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types 'none'";

  private final String root;
  private final Set<String> hosts;
  private final Map<String, Route> routes;
  private final HttpPages server;
  private final Address address;

  BrowserSite(
      Address at, List<String> allowedHosts, boolean needsToken, Map<String, Route> routes) {
    this.root = needsToken ? "/" + newToken() : "";
    this.hosts = new HashSet<>(allowedHosts);
    hosts.addAll(List.of("localhost", at.host()));
    this.routes = Map.copyOf(routes);
    this.server = HttpPages.listen(at, this::answer);
    this.address = at.withPort(server.port());
  }

  private static String newToken() {
    byte[] token = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(token);
    return HexFormat.of().formatHex(token);
  }

  /** With the token, if there is one. */
  public String url() {
    return "http://" + address + root + "/";
  }

  /** Whether only this machine can connect. */
  public boolean isLoopback() {
    return address.host().matches("localhost|::1|127(\\.[0-9]+){3}");
  }

  private HttpPage answer(HttpExchange exchange) {
    Headers headers = exchange.getResponseHeaders();
    headers.set("Allow", "GET");
    headers.set("Content-Security-Policy", POLICY);
    headers.set("Cross-Origin-Resource-Policy", "same-origin");
    headers.set("Referrer-Policy", "no-referrer");
    headers.set("X-Content-Type-Options", "nosniff");
    List<String> named = exchange.getRequestHeaders().getOrDefault("Host", List.of());
    if (named.size() != 1 || !isAllowed(named.getFirst())) {
      return HttpPage.line(
          FORBIDDEN,
          "this host name is not allowed. Use an IP address, or start the server with --allow-host NAME");
    }
    if (!exchange.getRequestMethod().equals("GET")) {
      return HttpPage.line(HttpPages.NOT_ALLOWED, "only GET is allowed");
    }
    String path = exchange.getRequestURI().getPath();
    Route route = hasRoot(path) ? routes.get(path.substring(root.length())) : null;
    if (route == null) {
      return HttpPage.line(
          HttpPages.NOT_FOUND,
          "not found. Open the link that incumbent printed at its latest start");
    }
    try {
      return route.render(parameters(Objects.toString(exchange.getRequestURI().getRawQuery(), "")));
    } catch (IllegalArgumentException e) {
      return HttpPage.line(BAD_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  /** Takes the same time however much of the token is right. */
  private boolean hasRoot(String path) {
    return path.length() > root.length()
        && MessageDigest.isEqual(
            root.getBytes(StandardCharsets.UTF_8),
            path.substring(0, root.length()).getBytes(StandardCharsets.UTF_8));
  }

  private boolean isAllowed(String header) {
    Matcher host = HOST.matcher(header.toLowerCase(Locale.ROOT));
    return host.matches()
        && (hosts.contains(host.group(1)) || IP_ADDRESS.matcher(host.group(1)).matches());
  }

  private static Map<String, String> parameters(String query) {
    Map<String, String> parameters = new HashMap<>();
    for (String pair : query.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      if (parts.length == 2) {
        parameters.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
      }
    }
    return parameters;
  }

  @Override
  public void close() {
    server.close();
  }
}
