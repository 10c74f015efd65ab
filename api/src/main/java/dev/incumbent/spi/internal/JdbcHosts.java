package dev.incumbent.spi.internal;

import dev.incumbent.spi.CoordinatorUri;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a JDBC URL with several hosts, so that each gets a timeout of its own. PostgreSQL's driver
 * shares one among them, which a dead first host uses up.
 *
 * <p>Threads: thread-safe. All users in a process share what they learn about a host.
 */
public final class JdbcHosts {
  private static final Pattern PARTS =
      Pattern.compile(
          "(jdbc:(?:postgresql|mysql|mariadb):)(?:sequential:)?(//(?:[^/@]*@)?)([^/?]+)(/.*)");

  private static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
  private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** When each host was last silent, by its URL without settings and credentials. */
  private static final Map<String, Long> SILENT = new ConcurrentHashMap<>();

  private JdbcHosts() {}

  /** Returns a URL for each host, in order, but with the recently silent hosts last. */
  public static List<String> split(String url) {
    Matcher parts = PARTS.matcher(url);
    if (!parts.matches()) {
      return List.of(url);
    }
    SILENT.values().removeIf(nanos -> System.nanoTime() - nanos > MEMORY_NANOS);
    List<String> first = new ArrayList<>();
    List<String> last = new ArrayList<>();
    for (String host : parts.group(3).split(",", -1)) {
      String one = parts.group(1) + parts.group(2) + host + parts.group(4);
      (SILENT.containsKey(CoordinatorUri.of(one).toString()) ? last : first).add(one);
    }
    first.addAll(last);
    return List.copyOf(first);
  }

  /** Records a failure to connect, and returns whether it took so long that the host was silent. */
  public static boolean failed(String url, long begunNanos) {
    long nowNanos = System.nanoTime();
    boolean silent = nowNanos - begunNanos > SILENT_NANOS;
    if (silent) {
      SILENT.put(CoordinatorUri.of(url).toString(), nowNanos);
    }
    return silent;
  }
}
