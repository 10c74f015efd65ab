package dev.incumbent.coordinators.kubernetes;

import java.net.URI;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rewrites {@code NO_PROXY} for fabric8, which rejects a list with a space or a wildcard. */
final class NoProxyList {
  /** An entry that fabric8 accepts: a suffix of host names, an address or a subnet. */
  private static final Pattern PLAIN = Pattern.compile("[-./:0-9A-Za-z]*");

  private static final Pattern SPACES = Pattern.compile("\\s+");

  /** The empty suffix matches every host. */
  private static final String EVERY_HOST = "";

  private NoProxyList() {}

  /** Returns plain entries that match the server exactly if the given entries do. */
  static String[] normalize(String @Nullable [] entries, String server) {
    return Stream.ofNullable(entries)
        .flatMap(Stream::of)
        .flatMap(it -> it.isEmpty() ? Stream.of(it) : words(it))
        .filter(it -> PLAIN.matcher(it).matches() || matches(it, server))
        .map(it -> PLAIN.matcher(it).matches() ? it : EVERY_HOST)
        .toArray(String[]::new);
  }

  private static Stream<String> words(String entry) {
    return SPACES.splitAsStream(entry).filter(it -> !it.isEmpty());
  }

  private static boolean matches(String wildcard, String server) {
    String host = Objects.requireNonNullElse(URI.create(server).getHost(), "");
    return host.matches("(?i)" + Pattern.quote(wildcard).replace("*", "\\E.*\\Q"));
  }
}
