package dev.incumbent.spring.internal;

import dev.incumbent.election.CandidateName;
import dev.incumbent.internal.leader.CandidateSettings;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.spring.CampaignSwitch;
import dev.incumbent.spring.ClusterJob;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.PerShard;
import java.time.Duration;
import java.util.Optional;
import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/**
 * The configuration properties with the prefix {@code incumbent}.
 *
 * @param coordinator the coordinator: {@value #DATA_SOURCE} for the application's own database, or
 *     a coordinator URI
 * @param dataSource the name of the {@code DataSource} bean to use, if there are several and none
 *     is primary
 * @param candidate this replica's candidate name; by default the host name and process id
 * @param ttl how long an unresponsive leader keeps its leaderships; 500 ms to 1 h
 * @param fenced whether the database rejects writes from a former leader
 * @param createTables whether to create the fence table at startup if it does not exist
 * @param campaign whether this replica campaigns at startup; {@link CampaignSwitch} has the current
 *     setting
 * @param startupWait how long calls after startup wait for the outcome of the election; by default
 *     the TTL plus 10 s
 * @param maxFailures the number of consecutive failures of a {@link LeaderOnly} or {@link PerShard}
 *     method after which the leader hands over; 0 to never hand over. It does not apply to {@link
 *     ClusterJob}
 * @param schema the schema of Incumbent's tables
 * @param claimsDataSource the name of a separate {@code DataSource} bean for the fence's claims
 * @param keepIdleTimeout whether PostgreSQL terminates a fenced transaction that is idle for the
 *     length of a lease
 * @param downOnOutage whether health is DOWN while an external coordinator is unavailable
 * @param fastFailover whether a crashed leader is replaced before its lease expires. It implies
 *     {@code incumbent.detect-crashes}
 * @param sharedRenewals see {@link ClientConfig#withSharedRenewals(boolean)}
 */
@ConfigurationProperties("incumbent")
@ApiStatus.Internal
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
    @DefaultValue("false") boolean fastFailover,
    @Nullable Boolean sharedRenewals) {
  /** The value of {@code incumbent.coordinator} that selects the application's own database. */
  public static final String DATA_SOURCE = "datasource";

  private static final String NEEDS_NO_LOCKS =
      DATA_SOURCE + "|(mem|incumbent[^:]*|(jdbc:)?(postgres(ql)?|mysql|mariadb)):.*";

  @ConstructorBinding
  public IncumbentProperties {
    if (coordinator != null && !coordinator.equals(DATA_SOURCE) && !coordinator.contains(":")) {
      throw new IllegalArgumentException(
          "incumbent.coordinator is '"
              + coordinator
              + "': expected "
              + DATA_SOURCE
              + " for the application's own database, or a URI such as etcd://HOST:PORT/PREFIX");
    }
    Duration chosen = ttl == null ? defaultTtl(coordinator) : ttl;
    CandidateSettings.check("incumbent.ttl", () -> LeaseTimings.ofTtl(chosen));
    ttl = chosen;
    if (candidate != null) {
      CandidateSettings.check("incumbent.candidate", () -> new CandidateName(candidate));
    }
    if (startupWait != null
        && (startupWait.isNegative() || startupWait.compareTo(Duration.ofHours(2)) > 0)) {
      throw new IllegalArgumentException(
          "incumbent.startup-wait is " + startupWait + ": expected 0s to 2h");
    }
    var _ = CandidateSettings.requireMaxFailures(maxFailures);
    createTables = createTables && !isTrainingRun();
  }

  /**
   * Whether the JVM exits once the beans exist, as when an image build creates an AOT cache.
   * Nothing may connect then. Spring does not read this flag from the environment.
   */
  public static boolean isTrainingRun() {
    return DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(
        SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME));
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
        false,
        false);
  }

  /** The default outlasts the lease of a predecessor that has crashed. */
  public Duration effectiveStartupWait() {
    return startupWait == null ? ttl.plusSeconds(10) : startupWait;
  }

  private static Duration defaultTtl(@Nullable String coordinator) {
    try {
      return Coordinators.defaultTtl(coordinator == null ? DATA_SOURCE : coordinator);
    } catch (IllegalArgumentException _) {
      // No URI, or one without a provider, which connecting reports.
      return LeaseTimings.defaults().ttl();
    }
  }

  public Optional<String> findDataSource() {
    return Optional.ofNullable(dataSource);
  }

  /** Whether these are the settings of an ordinary test: in-memory elections and no fence. */
  public boolean isUnfencedTest() {
    return !fenced && coordinator != null && coordinator.startsWith("mem:");
  }

  public boolean isInDataSource() {
    return DATA_SOURCE.equals(coordinator);
  }

  /** Whether the data source detects crashes, for a coordinator that cannot. */
  public enum CrashDetection {
    OFF,
    /** By {@code fast-failover}: only if the data source can. */
    IMPLIED,
    REQUIRED
  }

  public CrashDetection crashDetection(Environment environment) {
    Boolean set = environment.getProperty("incumbent.detect-crashes", Boolean.class);
    if (!(set == null ? fastFailover : set)
        || String.valueOf(coordinator).matches(NEEDS_NO_LOCKS)) {
      return CrashDetection.OFF;
    }
    return set == null ? CrashDetection.IMPLIED : CrashDetection.REQUIRED;
  }

  /** Jobs get a longer lease unless the TTL was set, which {@link #ttl} does not show. */
  public ClientConfig client(Environment environment) {
    ClientConfig defaults =
        candidate == null ? ClientConfig.ofThisProcess() : ClientConfig.of(candidate);
    boolean isChosen =
        !ttl.equals(defaultTtl(coordinator))
            || Binder.get(environment).bind("incumbent.ttl", String.class).isBound();
    ClientConfig timed = isChosen ? defaults.withTtl(ttl) : defaults.withDefaultTtl(ttl);
    return sharedRenewals == null ? timed : timed.withSharedRenewals(sharedRenewals);
  }
}
