package dev.incumbent.coordinators.jdbc.internal;

import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.internal.Causes;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Limits the logins that a process abandons at one MySQL or MariaDB server. A stalled server counts
 * them as handshake errors when it continues, and blocks the client's host for every program after
 * {@code max_connect_errors} in a row (L-2).
 *
 * <p>After {@value #MAX_UNANSWERED} unanswered logins, only probes log in. They have a long timeout
 * and a thread of their own, and close their connection. Any answer ends the limit. A caller waits
 * for that no longer than it would for its own login.
 *
 * <p>Threads: thread-safe. All elections and fences of a process share one instance per server.
 */
final class MysqlLogins {
  private static final Logger LOG = System.getLogger(MysqlLogins.class.getName());
  private static final int MAX_UNANSWERED = 3;
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final String PROBE_MILLIS = "30000";
  private static final Map<String, MysqlLogins> SERVERS = new ConcurrentHashMap<>();

  /** MariaDB's driver prefers the URL's timeouts to the properties. Zero means no limit. */
  private static final Pattern TIMEOUTS =
      Pattern.compile("(?i)(?<=[?&](?:connect|socket)Timeout=)\\d{1,10}+(?![^&])");

  private final String host;
  private int unanswered;
  private long probedNanos = System.nanoTime() - INTERVAL_NANOS;

  private MysqlLogins(String host) {
    this.host = host;
  }

  static MysqlLogins of(String url) {
    return SERVERS.computeIfAbsent(hosts(url), MysqlLogins::new);
  }

  /** The hosts and ports of a URL, without credentials. */
  static String hosts(String url) {
    return CoordinatorUri.of(url).toString().replaceFirst("^[^/]*//([^/]+).*", "$1");
  }

  /** Returns a copy with another timeout for each step of a login. Both drivers use these names. */
  static Properties withTimeout(Properties properties, String millis) {
    Properties copy = (Properties) properties.clone();
    copy.setProperty("connectTimeout", millis);
    copy.setProperty("socketTimeout", millis);
    return copy;
  }

  /**
   * @param isOnlyHost if false, a caller does not wait for an earlier probe
   */
  Connection open(MysqlHosts.Login login, String url, Properties properties, boolean isOnlyHost)
      throws SQLException {
    Properties patient = withTimeout(properties, PROBE_MILLIS);
    long waitMillis =
        TIMEOUTS
            .matcher(url)
            .results()
            .map(it -> Long.parseLong(it.group()))
            .filter(it -> it > 0)
            .reduce(
                Long.parseLong(properties.getProperty("connectTimeout", PROBE_MILLIS)), Math::min);
    awaitAnswer(() -> probe(login, url, patient), waitMillis, isOnlyHost);
    return count(login, url, properties);
  }

  private synchronized void awaitAnswer(Runnable probe, long waitMillis, boolean isOnlyHost)
      throws SQLException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    boolean waits = isOnlyHost;
    try {
      while (unanswered >= MAX_UNANSWERED) {
        long now = System.nanoTime();
        if (now - probedNanos >= INTERVAL_NANOS) {
          Daemon.isolated("incumbent-jdbc-login", probe).start();
          probedNanos = now;
          waits = true;
        }
        if (!waits || now - endNanos >= 0) {
          throw new SQLException("the server " + host + " does not answer logins", "08001");
        }
        TimeUnit.NANOSECONDS.timedWait(
            this, Math.min(endNanos - now, probedNanos + INTERVAL_NANOS - now));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("the wait for a login was interrupted", "08001", e);
    } catch (OutOfMemoryError e) {
      throw new SQLException("no thread could be started to log in: " + e, "08001", e);
    }
  }

  private void probe(MysqlHosts.Login login, String url, Properties patient) {
    try {
      count(login, TIMEOUTS.matcher(url).replaceAll(PROBE_MILLIS), patient).close();
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "A login at {0} failed with {1}", host, e.getClass().getName());
    }
  }

  private Connection count(MysqlHosts.Login login, String url, Properties properties)
      throws SQLException {
    boolean timedOut = false;
    try {
      return login.open(url, properties);
    } catch (SQLException e) {
      timedOut = Causes.chain(e).stream().anyMatch(SocketTimeoutException.class::isInstance);
      throw needsTls(url, e) ? withTlsRemedy(e) : e;
    } finally {
      record(timedOut);
    }
  }

  /**
   * MariaDB's driver itself refuses to send a password for MySQL's default authentication: with
   * S1009 without TLS, and with 42000 if its default mode has found a self-signed certificate.
   */
  private static boolean needsTls(String url, SQLException e) {
    boolean hasMode = url.matches("(?is).*[?&]sslMode=.*");
    return url.startsWith("jdbc:mariadb:")
        && e.getErrorCode() <= 0
        && ("S1009".equals(e.getSQLState()) || ("42000".equals(e.getSQLState()) && !hasMode));
  }

  private static SQLException withTlsRemedy(SQLException e) {
    String remedy = ". To log in to MySQL, set sslMode=REQUIRED in the URL";
    return new SQLException(e.getMessage() + remedy, e.getSQLState(), e.getErrorCode(), e);
  }

  private synchronized void record(boolean timedOut) {
    unanswered = timedOut ? Math.min(unanswered + 1, MAX_UNANSWERED) : 0;
    if (!timedOut) {
      // The next stall gets its first probe immediately.
      probedNanos = System.nanoTime() - INTERVAL_NANOS;
      notifyAll();
    }
  }
}
