package dev.incumbent.spring;

import dev.incumbent.election.CandidateName;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * What can be set under {@code incumbent}.
 *
 * @param coordinator where the elections are held: {@value #DATA_SOURCE} for the application's own
 *     database, or a coordinator's URI
 * @param dataSource the bean of that database, where the application has several and none is
 *     primary
 * @param candidate this replica's name, by default its host's and its process' number
 * @param ttl how long a leader that fell silent keeps its elections; 500 ms to 1 h
 * @param fenced whether the database refuses what a former leader still writes
 * @param createTables whether the fence's table is made at the start, if it is missing
 * @param campaign whether this replica campaigns for {@link LeaderOnly} methods
 * @param startupWait how long early calls wait for an election's first answer; by default the TTL
 *     plus 10 s
 * @param maxFailures after how many failures of a job in a row the leader hands over; 0 for never
 * @param schema the schema of Incumbent's tables
 * @param claimsDataSource the bean of a separate data source for the fence's claims
 * @param keepIdleTimeout whether PostgreSQL ends a fenced transaction that is idle for a lease
 * @param downOnOutage whether health is DOWN while an external coordinator is unavailable
 * @param fastFailover whether a crashed leader on PostgreSQL is replaced before its lease ends
 */
@ConfigurationProperties("incumbent")
public record IncumbentProperties(
    @Nullable String coordinator,
    @Nullable String dataSource,
    @Nullable String candidate,
    Duration ttl,
    @DefaultValue("true") boolean fenced,
    @DefaultValue("true") boolean createTables,
    @DefaultValue("true") boolean campaign,
    @Nullable Duration startupWait,
    @DefaultValue("3") int maxFailures,
    @Nullable String schema,
    @Nullable String claimsDataSource,
    @DefaultValue("false") boolean keepIdleTimeout,
    @DefaultValue("false") boolean downOnOutage,
    @DefaultValue("false") boolean fastFailover) {
  /** The coordinator that is the application's own database. */
  public static final String DATA_SOURCE = "datasource";

  @ConstructorBinding
  public IncumbentProperties {
    if (coordinator != null && !coordinator.equals(DATA_SOURCE) && !coordinator.contains(":")) {
      throw new IllegalArgumentException(
          "incumbent.coordinator is '"
              + coordinator
              + "': allowed "
              + DATA_SOURCE
              + " for the application's own database, or a URI such as etcd://HOST:PORT/PREFIX");
    }
    Duration chosen = ttl == null ? defaultTtl(coordinator) : ttl;
    check("incumbent.ttl", () -> LeaseTimings.ofTtl(chosen));
    ttl = chosen;
    if (candidate != null) {
      check("incumbent.candidate", () -> new CandidateName(candidate));
    }
    if (startupWait != null
        && (startupWait.isNegative() || startupWait.compareTo(Duration.ofHours(2)) > 0)) {
      throw new IllegalArgumentException(
          "incumbent.startup-wait is " + startupWait + ": allowed 0s to 2h");
    }
    if (maxFailures < 0) {
      throw new IllegalArgumentException(
          "incumbent.max-failures is "
              + maxFailures
              + ": allowed 1 or more, or 0 for no hand-over");
    }
  }

  /** Uses the defaults for all other properties. */
  public IncumbentProperties(
      @Nullable String coordinator,
      @Nullable String dataSource,
      @Nullable String candidate,
      Duration ttl,
      boolean fenced,
      boolean createTables) {
    this(
        coordinator,
        dataSource,
        candidate,
        ttl,
        fenced,
        createTables,
        true,
        null,
        3,
        null,
        null,
        false,
        false,
        false);
  }

  /** The default outlasts the lease of a predecessor that has crashed. */
  Duration effectiveStartupWait() {
    return startupWait == null ? ttl.plusSeconds(10) : startupWait;
  }

  /** Without the cause: what is shown of a failed start is the innermost message. */
  private static void check(String property, Runnable making) {
    try {
      making.run();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(property + ": " + e.getMessage());
    }
  }

  private static Duration defaultTtl(@Nullable String coordinator) {
    try {
      return Coordinators.defaultTtl(coordinator == null ? DATA_SOURCE : coordinator);
    } catch (IllegalArgumentException e) {
      // No URI, or one without a provider, which connecting reports.
      return LeaseTimings.defaults().ttl();
    }
  }

  Optional<String> findDataSource() {
    return Optional.ofNullable(dataSource);
  }

  boolean isInDataSource() {
    return DATA_SOURCE.equals(coordinator);
  }

  ClientConfig client() {
    ClientConfig defaults =
        candidate == null ? ClientConfig.ofThisProcess() : ClientConfig.of(candidate);
    return defaults.withTtl(ttl);
  }
}
