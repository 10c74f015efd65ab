package dev.incumbent.spring;

import dev.incumbent.election.CandidateName;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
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
 */
@ConfigurationProperties("incumbent")
public record IncumbentProperties(
    @Nullable String coordinator,
    @Nullable String dataSource,
    @Nullable String candidate,
    Duration ttl,
    @DefaultValue("true") boolean fenced,
    @DefaultValue("true") boolean createTables) {
  /** The coordinator that is the application's own database. */
  public static final String DATA_SOURCE = "datasource";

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
