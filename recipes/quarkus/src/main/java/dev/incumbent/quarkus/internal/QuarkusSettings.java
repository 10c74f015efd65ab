package dev.incumbent.quarkus.internal;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.Fence;
import dev.incumbent.internal.leader.CandidateSettings;
import dev.incumbent.internal.leader.ElectionOwners;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.spi.ThisHost;
import io.quarkus.runtime.LaunchMode;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** The properties under {@code incumbent}, with the Spring Boot starter's names. Thread-safe. */
@Singleton
final class QuarkusSettings {
  /** Quarkus' name for the data source that has none. */
  static final String DEFAULT_DATA_SOURCE = "<default>";

  private static final String IN_DATA_SOURCE = "datasource";
  private static final String DETECT_CRASHES_THEMSELVES =
      "datasource|(mem|incumbent[^:]*|(jdbc:)?(postgres(ql)?|mysql|mariadb)):.*";
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$?\\{([^{}:]+)(?::([^{}]*))?}");

  private final Config config = ConfigProvider.getConfig();

  /** Whether the application has an optional class. */
  static boolean isPresent(String type) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return loader.getResource(type.replace('.', '/') + ".class") != null;
  }

  static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }

  /** Applies a property if it is set, and names it in what {@code use} rejects. */
  <T> void apply(String name, Class<T> type, Consumer<T> use) {
    try {
      config.getOptionalValue("incumbent." + name, type).ifPresent(use);
    } catch (IllegalArgumentException e) {
      throw new IllegalStateException("incumbent." + name + ": " + e.getMessage());
    }
  }

  <T> Optional<T> quarkus(String name, Class<T> type) {
    return config.getOptionalValue("quarkus." + name, type);
  }

  Optional<String> text(String name) {
    return find(name, String.class);
  }

  <T> Optional<T> find(String name, Class<T> type) {
    List<T> found = new ArrayList<>();
    apply(name, type, found::add);
    return found.stream().findAny();
  }

  /** MicroProfile Config would read a misspelled "true" as false, and so turn the fence off. */
  boolean flag(String name, boolean otherwise) {
    String text = find(name, String.class).orElse(String.valueOf(otherwise)).strip();
    require(text.matches("(?i)true|false"), "incumbent." + name + " must be true or false.");
    return Boolean.parseBoolean(text);
  }

  boolean isFenced() {
    return flag("fenced", true);
  }

  /** Whether this is an ordinary test, with in-memory elections and no fence. */
  boolean isUnfencedTest() {
    return LaunchMode.current() == LaunchMode.TEST
        && !isFenced()
        && coordinator().startsWith("mem:");
  }

  boolean isSchedulerHalted() {
    return quarkus("scheduler.start-mode", String.class).orElse("").matches("(?i)halted");
  }

  boolean campaigns() {
    return flag("campaign", true);
  }

  String dataSource() {
    return text("data-source").orElse(DEFAULT_DATA_SOURCE);
  }

  String coordinator() {
    String value = text("coordinator").orElse(IN_DATA_SOURCE);
    require(
        value.equals(IN_DATA_SOURCE) || value.contains(":"),
        "incumbent.coordinator must be datasource, or a URI such as etcd://HOST:PORT/PREFIX.");
    return value;
  }

  boolean isInDataSource() {
    return coordinator().equals(IN_DATA_SOURCE);
  }

  /**
   * Whether the data source must detect crashes: the coordinator cannot, and it is asked to, or
   * fast failover is on and it {@code can}.
   */
  boolean detectsCrashes(BooleanSupplier can) {
    boolean isOn = flag("detect-crashes", flag("fast-failover", false));
    return isOn
        && !coordinator().matches(DETECT_CRASHES_THEMSELVES)
        && (text("detect-crashes").isPresent() || can.getAsBoolean());
  }

  boolean isAfterLease() {
    return find("revocation", Revocation.class).equals(Optional.of(Revocation.AFTER_LEASE));
  }

  /** Jobs and locks get a longer lease, unless the TTL is set. */
  ClientConfig client() {
    apply("ttl", Duration.class, ClientConfig.ofThisProcess()::withTtl);
    ClientConfig client =
        text("candidate").map(ClientConfig::of).orElseGet(ClientConfig::ofThisProcess);
    client =
        isInDataSource() ? client : client.withDefaultTtl(Coordinators.defaultTtl(coordinator()));
    client = find("ttl", Duration.class).map(client::withTtl).orElse(client);
    return find("shared-renewals", String.class).isPresent()
        ? client.withSharedRenewals(flag("shared-renewals", false))
        : client;
  }

  String candidate() {
    return text("candidate").orElseGet(ThisHost::process);
  }

  /** The default outlasts the lease of a predecessor that has crashed. */
  Duration startupWait() {
    Duration ttl = client().timings().ttl();
    Duration wait = find("startup-wait", Duration.class).orElse(ttl.plusSeconds(10));
    require(
        !wait.isNegative() && wait.toSeconds() <= 7_200,
        "incumbent.startup-wait must be 0s to 2h.");
    return wait;
  }

  int maxFailures() {
    return CandidateSettings.requireMaxFailures(find("max-failures", Integer.class).orElse(3));
  }

  /** How long a shutdown renews the leases of running leader-only calls. */
  Duration shutdownTimeout() {
    return quarkus("shutdown.timeout", Duration.class).orElse(Duration.ofSeconds(20));
  }

  private CandidateSettings candidateSettings() {
    return new CandidateSettings(
        find("priority", Integer.class).orElse(0),
        find("prefer-after", Duration.class).orElse(null),
        find("prefer-interval", Duration.class).orElse(null),
        find("revocation", Revocation.class).orElse(null),
        find("survive-outages", Duration.class).orElse(null));
  }

  LeadOptions leadOptions(List<Fence> fences) {
    boolean isFast = flag("fast-failover", false);
    LeadOptions own = LeadOptions.defaults();
    own = fences.isEmpty() ? own : own.fencedBy(fences.toArray(Fence[]::new));
    LeadOptions options = candidateSettings().asDefaultsOf(own, candidate(), isFast);
    return isFast ? options.fastFailover() : options;
  }

  /** The options of leader-only methods. A test without a fence has no outage to survive. */
  LeadOptions electionOptions(List<Fence> fences) {
    LeadOptions options = leadOptions(fences);
    var _ = options.fences(); // validates the options
    return isUnfencedTest()
        ? options
        : candidateSettings().withOutages(options, client().timings().ttl());
  }

  /** The same names as for the application's jobs. */
  ElectionOwners owners() {
    return new ElectionOwners(
        text("jobs.application").or(() -> quarkus("application.name", String.class)).orElse(""),
        text("jobs.takes-over-from")
            .map(it -> List.of(it.strip().split("\\s*,\\s*", -1)))
            .orElse(List.of()));
  }

  Jobs.Builder configure(Jobs.Builder jobs) {
    quarkus("application.name", String.class).ifPresent(jobs::application);
    apply("jobs.application", String.class, jobs::application);
    apply("jobs.takes-over-from", String.class, it -> jobs.takesOverFrom(it.split(",", -1)));
    apply("jobs.poll-interval", Duration.class, jobs::pollInterval);
    apply("jobs.max-concurrent-runs", Integer.class, jobs::maxConcurrentRuns);
    apply("jobs.max-elected-ahead", Integer.class, jobs::maxElectedAhead);
    apply("jobs.history-size", Integer.class, jobs::historySize);
    apply("jobs.shutdown-timeout", Duration.class, jobs::shutdownTimeout);
    return jobs.candidate(candidate())
        .createTables(isUnfencedTest() || flag("create-tables", true))
        .cronEnabled(flag("jobs.cron-enabled", true))
        .secondary(flag("jobs.secondary", false));
  }

  /** The names of the properties that match. */
  Stream<String> names(String pattern) {
    return StreamSupport.stream(config.getPropertyNames().spliterator(), false)
        .filter(it -> it.matches(pattern));
  }

  boolean hasSchemaTenants() {
    return names("quarkus\\.hibernate[-.]orm\\.(.*\\.)?multitenant")
        .anyMatch(it -> "schema".equalsIgnoreCase(config.getConfigValue(it).getValue()));
  }

  /** Replaces the placeholders in an annotation's attribute. */
  String resolve(String text) {
    return PLACEHOLDER.matcher(text).replaceAll(this::valueOf).strip();
  }

  private String valueOf(MatchResult placeholder) {
    String name = placeholder.group(1);
    String value = config.getOptionalValue(name, String.class).orElse(placeholder.group(2));
    require(value != null, "The property " + name + " is not set. Set it, or give a default.");
    return Matcher.quoteReplacement(value);
  }

  List<String> resolve(String[] texts) {
    return Stream.of(texts).map(this::resolve).distinct().sorted().toList();
  }

  /** The duration in an annotation's attribute, unless that is empty. */
  Optional<Duration> duration(String text) {
    return Optional.of(resolve(text))
        .filter(it -> !it.isEmpty())
        .map(config.getConverter(Duration.class).orElseThrow()::convert);
  }
}
