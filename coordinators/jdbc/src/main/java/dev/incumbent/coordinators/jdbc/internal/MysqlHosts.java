package dev.incumbent.coordinators.jdbc.internal;

import dev.incumbent.coordinators.jdbc.internal.SqlStates.SqlErrorKind;
import dev.incumbent.spi.internal.JdbcHosts;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects to the hosts of a MySQL or MariaDB URL, and keeps elections and fences off a writable
 * replica while the primary stalls (S-2).
 *
 * <p>A replica is writable by default, and a stalled primary cannot be asked. So the URL's first
 * host is presumed to be the primary until it answers that it is read-only, and a later host is
 * skipped if it says that it is replicating.
 *
 * <p>After a failover, that presumption is wrong. So the other hosts are also compared with the one
 * in use in advance: after the first connection, and then each minute. A host is skipped if it was
 * writable and replicating while ours was writable and not replicating. That lasts until its
 * replication stops or ours is read-only, as in every failover.
 *
 * <p>A process that has no such finding refuses to connect if the host in turn replicates, while
 * another is writable and does not. It must not move on to that one: a process of 0.13.0 would stay
 * on the replica, and each would elect a leader.
 *
 * <p>Threads: thread-safe. All URLs of a process with the same list of hosts share the findings and
 * the thread of the checks, which ends when all of them are closed or unreachable.
 */
public final class MysqlHosts {
  public static final String REMEDY = "Set read_only = ON on every server but the primary.";

  private static final Logger LOG = System.getLogger(MysqlHosts.class.getName());
  private static final String CHECK_MILLIS = "10000";

  /** A connection waits for this, so it is what a dead host costs elsewhere. */
  private static final String SEARCH_MILLIS = "1000";

  private static final Map<String, Findings> FINDINGS = new ConcurrentHashMap<>();

  private static final String IDENTITY =
      "SELECT CONCAT_WS(' ', @@hostname, @@port, @@server_id) FROM DUAL"
          + " WHERE CAST(@@GLOBAL.read_only AS CHAR) IN ('0', 'OFF')"
          + " AND CAST(@@GLOBAL.innodb_read_only AS CHAR) IN ('0', 'OFF')";

  /** Counts the applier threads, which keep running while the primary is unreachable. */
  private static final String MARIADB_REPLICATES =
      "SHOW GLOBAL STATUS WHERE Variable_name = 'Slaves_running' AND Value <> '0'";

  /** A group's primary has channels too, but applies nothing. */
  private static final String MYSQL_REPLICATES =
      "SELECT 1 FROM performance_schema.replication_applier_status AS applier"
          + " JOIN performance_schema.replication_connection_status AS receiver USING (CHANNEL_NAME)"
          + " WHERE CHANNEL_NAME NOT IN ('group_replication_applier', 'group_replication_recovery')"
          + " AND (applier.SERVICE_STATE <> 'OFF' OR receiver.SERVICE_STATE <> 'OFF')";

  /** Needs no privilege, but finds only a replica whose binary log is named like its source's. */
  private static final String MYSQL_APPLIES =
      "SELECT 1 FROM DUAL WHERE SOURCE_POS_WAIT("
          + "CONCAT(SUBSTRING_INDEX(@@log_bin_basename, '/', -1), '.000001'), 4, 0.1) IS NOT NULL";

  /** Opens a connection to one host. */
  public interface Login {
    Connection open(String url, Properties properties) throws SQLException;
  }

  /** Refuses the whole URL: the caller must not try its further hosts. */
  public static final class WritableReplicaException extends SQLException {
    private static final long serialVersionUID = 1L;

    WritableReplicaException(String replica, String primary) {
      super(
          "%s is a writable replica, and comes before the primary %s in the URL. %s"
              .formatted(replica, primary, REMEDY),
          MysqlSettings.MULTI_PRIMARY_STATE);
    }
  }

  /** What all URLs of a process with the same list of hosts share. */
  private static final class Findings {
    /** For each skipped host, the host that was in use. */
    final Map<String, String> primaries = new ConcurrentHashMap<>();

    /** As it last answered. */
    volatile boolean isFirstReadOnly;

    final Set<String> warned = ConcurrentHashMap.newKeySet();

    /** When each last admitted a host. The keys are weak, because a fence is never closed. */
    private final Map<MysqlHosts, Long> users = new WeakHashMap<>();

    private boolean isWatched;

    synchronized void add(MysqlHosts user) {
      if (!user.isClosed) {
        users.put(user, System.nanoTime());
        if (!isWatched) {
          Daemon.start("incumbent-jdbc-replicas", this::watch);
          isWatched = true;
        }
      }
    }

    synchronized void remove(MysqlHosts user) {
      if (users.remove(user) != null && users.isEmpty()) {
        notifyAll();
      }
    }

    /** Holds no reference to a user while it waits. */
    private void watch() {
      try {
        while (findLatest().map(MysqlHosts::checkAndWarn).isPresent()) {
          synchronized (this) {
            TimeUnit.MINUTES.timedWait(this, users.isEmpty() ? 0 : 1);
          }
        }
      } catch (InterruptedException _) {
        synchronized (this) {
          isWatched = false;
        }
      }
    }

    /** The latest user knows best which host is in use. */
    private synchronized Optional<MysqlHosts> findLatest() {
      Map<MysqlHosts, Long> held = new HashMap<>(users);
      Optional<MysqlHosts> latest =
          held.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
      isWatched = latest.isPresent();
      return latest;
    }
  }

  private final List<String> servers;

  /** The first host as the URL has it. {@link #servers} has a silent one last. */
  private final String firstHost;

  private final Login login;
  private final Supplier<Properties> checkProperties;
  private final Findings findings;
  private volatile boolean isClosed;

  /** The URL of the host that was last admitted. */
  private volatile @Nullable String inUse;

  /**
   * Does not connect.
   *
   * @param properties the current credentials and settings for the checks' logins
   */
  public MysqlHosts(String url, Login login, Supplier<Properties> properties) {
    this.servers = JdbcHosts.split(url);
    this.firstHost = MysqlLogins.hosts(url).split(",", 2)[0];
    this.login = login;
    this.checkProperties = properties;
    this.findings = FINDINGS.computeIfAbsent(MysqlLogins.hosts(url), _ -> new Findings());
  }

  /**
   * Logs in at one of the {@linkplain JdbcHosts#split hosts}, within {@link MysqlLogins}' limit.
   */
  public Connection open(String server, Properties properties) throws SQLException {
    return MysqlLogins.of(server).open(login, server, properties, servers.size() == 1);
  }

  /**
   * Judges a new connection. A URL's only host is admitted without a query.
   *
   * @return false if the server is read-only
   * @throws SQLException also if it is a replica that must be skipped
   * @throws WritableReplicaException if it is a replica that other processes may use
   */
  public boolean admit(String server, Connection connection) throws SQLException {
    if (servers.size() == 1) {
      return true;
    }
    if (identifyWritable(server, connection).isEmpty()) {
      return false;
    }
    String host = MysqlLogins.hosts(server);
    String primary = findings.primaries.get(host);
    if (primary != null ? replicates(connection) : saysItReplicates(connection)) {
      if (primary != null || isPresumedReplica(host)) {
        throw skipped(host, primary != null ? primary : firstHost);
      }
      requireNoPrimaryBesides(server);
    }
    findings.primaries.remove(host);
    inUse = server;
    findings.add(this);
    return true;
  }

  private static SQLException skipped(String replica, String primary) {
    return new SQLException(
        "%s is a writable replica, and is not used until its replication stops or %s is read-only"
            .formatted(replica, primary),
        "08001");
  }

  /** A process that already uses that primary keeps it, as it would after the next check. */
  private void requireNoPrimaryBesides(String replica) throws SQLException {
    String host = MysqlLogins.hosts(replica);
    for (String other : servers) {
      if (!other.equals(replica) && saysItIsPrimary(other)) {
        String primary = MysqlLogins.hosts(other);
        if (!other.equals(inUse)) {
          throw new WritableReplicaException(host, primary);
        }
        findings.primaries.put(host, primary);
        throw skipped(host, primary);
      }
    }
  }

  private boolean saysItIsPrimary(String server) {
    Properties properties = MysqlLogins.withTimeout(checkProperties.get(), SEARCH_MILLIS);
    try (Connection connection = open(server, properties)) {
      return identifyWritable(server, connection).isPresent() && !replicates(connection);
    } catch (SQLException _) {
      return false;
    }
  }

  private boolean isPresumedReplica(String host) {
    return !host.equals(firstHost) && !findings.isFirstReadOnly;
  }

  /** False if the server is too old to say, or this user may not ask. */
  private static boolean saysItReplicates(Connection connection) throws SQLException {
    try {
      return replicates(connection);
    } catch (SQLException e) {
      if (SqlErrorKind.ofMysql(e) == SqlErrorKind.TEMPORARY) {
        throw e;
      }
      return false;
    }
  }

  /** Stops the checks for this URL, without waiting for one that has begun. */
  public void close() {
    isClosed = true;
    findings.remove(this);
  }

  private MysqlHosts checkAndWarn() {
    for (String problem : check(CHECK_MILLIS)) {
      if (findings.warned.add(problem)) {
        LOG.log(Level.WARNING, "The database server " + problem + ". " + REMEDY);
      }
    }
    return this;
  }

  /**
   * Compares the other hosts with the one in use, and describes those that a stall could select. A
   * host that cannot be asked keeps its last finding.
   *
   * @param millis the timeout of each step
   */
  public List<String> check(String millis) {
    List<String> problems = new ArrayList<>();
    String ours = inUse;
    for (String other : servers) {
      if (ours != null && !other.equals(ours)) {
        try {
          compare(ours, other, MysqlLogins.withTimeout(checkProperties.get(), millis))
              .ifPresent(problems::add);
        } catch (SQLException | RuntimeException | OutOfMemoryError e) {
          // The message can contain the URL.
          LOG.log(Level.DEBUG, "A database server was not checked: {0}", e.getClass().getName());
        }
      }
    }
    return problems;
  }

  private Optional<String> compare(String ours, String other, Properties properties)
      throws SQLException {
    try (Connection theirs = open(other, properties)) {
      Optional<String> otherServer = identifyWritable(other, theirs);
      if (otherServer.isEmpty()) {
        return Optional.empty();
      }
      try (Connection own = open(ours, properties)) {
        // Two hosts can be proxies of one server.
        if (identifyWritable(ours, own).filter(it -> !it.equals(otherServer.get())).isEmpty()) {
          return Optional.empty();
        }
        String host = MysqlLogins.hosts(other);
        String primary = MysqlLogins.hosts(ours);
        if (replicates(own) || !replicates(theirs)) {
          return Optional.of(
              "%s is writable as well as %s, so a stall can move elections and fences to it"
                  .formatted(host, primary));
        }
        findings.primaries.put(host, primary);
        if (isPresumedReplica(host)) {
          return Optional.empty();
        }
        return Optional.of(
            "%s is a writable replica. This process skips it, but a new one cannot connect"
                .formatted(host));
      }
    }
  }

  /** Empty for a read-only server, whose replicas are then no longer skipped. */
  private Optional<String> identifyWritable(String server, Connection connection)
      throws SQLException {
    Optional<String> identity = first(connection, IDENTITY);
    if (MysqlLogins.hosts(server).equals(firstHost)) {
      findings.isFirstReadOnly = identity.isEmpty();
    }
    if (identity.isEmpty()) {
      findings.primaries.values().removeIf(MysqlLogins.hosts(server)::equals);
    }
    return identity;
  }

  private static boolean replicates(Connection connection) throws SQLException {
    if (first(connection, "SELECT VERSION()").orElse("").contains("MariaDB")) {
      return first(connection, MARIADB_REPLICATES).isPresent();
    }
    try {
      return first(connection, MYSQL_REPLICATES).isPresent();
    } catch (SQLException e) {
      if (SqlErrorKind.ofMysql(e) != SqlErrorKind.DENIED) {
        throw e;
      }
      return first(connection, MYSQL_APPLIES).isPresent();
    }
  }

  private static Optional<String> first(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      return rows.next() ? Optional.of(rows.getString(1)) : Optional.empty();
    }
  }
}
