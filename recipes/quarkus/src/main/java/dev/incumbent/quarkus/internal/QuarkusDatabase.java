package dev.incumbent.quarkus.internal;

import static dev.incumbent.quarkus.internal.QuarkusSettings.require;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fencing.Fence;
import dev.incumbent.spi.Counters;
import io.quarkus.arc.Arc;
import io.quarkus.arc.ClientProxy;
import io.quarkus.arc.InjectableBean;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * The application's pool, and the fence around it. Quarkus needs it for Hibernate and Flyway, so
 * creating it changes nothing in the database.
 *
 * <p>Threads: thread-safe.
 */
@Singleton
final class QuarkusDatabase {
  private static final Logger LOG = System.getLogger("dev.incumbent.quarkus");
  private static final String AGROAL = "io.agroal.api.AgroalDataSource";

  private final BeanManager beans;
  private final QuarkusSettings settings;

  /** All but ours. Listing beans resolves no alternatives, so the replaced one is here too. */
  private final Map<String, Bean<?>> pools = new TreeMap<>();

  private final Optional<String> schema;
  private final Optional<FencedDataSource> fenced;

  QuarkusDatabase(BeanManager beans, QuarkusSettings settings, Instance<Counters> counters)
      throws SQLException {
    this.beans = beans;
    this.settings = settings;
    for (Bean<?> bean : beans.getBeans(DataSource.class, Any.Literal.INSTANCE)) {
      if (!isOurs(bean)) {
        pools.merge(name(bean), bean, (one, other) -> isSynthetic(one) ? one : other);
      }
    }
    boolean hasPool = !pools.isEmpty() || settings.text("data-source").isPresent();
    boolean isFenced = settings.isFenced() && hasPool;
    Optional<String> set = settings.text("schema");
    boolean changes = (isFenced || settings.isInDataSource()) && settings.hasSchemaTenants();
    schema = set.isEmpty() && changes ? Optional.of(currentSchema()) : set;
    fenced = isFenced ? Optional.of(fence(counters)) : Optional.empty();
  }

  /** By name, because that class needs Agroal. */
  private static boolean isOurs(Bean<?> bean) {
    return bean.getBeanClass().getName().equals("dev.incumbent.quarkus.internal.FencedPool");
  }

  private static boolean isSynthetic(Bean<?> bean) {
    return ((InjectableBean<?>) bean).getKind() == InjectableBean.Kind.SYNTHETIC;
  }

  private static String name(Bean<?> bean) {
    return bean.getQualifiers().contains(Default.Literal.INSTANCE)
        ? QuarkusSettings.DEFAULT_DATA_SOURCE
        : bean.getQualifiers().stream()
            .flatMap(it -> it instanceof Named named ? Stream.of(named.value()) : Stream.empty())
            .findAny()
            .orElseGet(() -> bean.getBeanClass().getName());
  }

  /** A connection keeps its last tenant's schema, where Incumbent's tables would be missing. */
  private String currentSchema() throws SQLException {
    try (Connection connection = pool().getConnection()) {
      String current = connection.getSchema();
      require(
          current != null,
          "Tenants change the schema of the connections, which have no default one. Set incumbent.schema to a schema for Incumbent's tables.");
      return current;
    }
  }

  private FencedDataSource fence(Instance<Counters> counters) {
    FencedDataSource.Builder builder = FencedDataSource.builder(pool());
    schema.ifPresent(builder::schema);
    settings
        .text("claims-data-source")
        .ifPresent(it -> builder.claimsThrough(pool("claims-data-source", it)));
    counters.forEach(builder::counters);
    return builder.keepIdleTimeout(settings.flag("keep-idle-timeout", false)).build();
  }

  DataSource pool() {
    return pool("data-source", settings.dataSource());
  }

  private DataSource pool(String property, String name) {
    require(
        !pools.isEmpty(),
        "The application has no data source. Add a JDBC driver's extension, or set incumbent.coordinator to a URI.");
    String unknown = "There is no data source '%s'. Set incumbent.%s to one of %s.";
    require(pools.containsKey(name), unknown.formatted(name, property, pools.keySet()));
    InjectableBean<?> bean = (InjectableBean<?>) pools.get(name);
    return (DataSource) ClientProxy.unwrap(Arc.container().instance(bean).get());
  }

  Optional<String> schema() {
    return schema;
  }

  Optional<FencedDataSource> findFenced() {
    return fenced;
  }

  FencedDataSource fenced() {
    require(
        fenced.isPresent(),
        "Jobs and FencedDataSource need a fenced data source. Add a data source, and leave incumbent.fenced on.");
    return fenced.orElseThrow();
  }

  /** The data source's fence, if there is one, and the fence beans of these names. */
  List<Fence> fences(List<String> names) {
    return Stream.concat(
            fenced.stream().map(FencedDataSource::fence), names.stream().map(this::fenceBean))
        .toList();
  }

  Fence fenceBean(String name) {
    Instance<Fence> bean = beans.createInstance().select(Fence.class, NamedLiteral.of(name));
    require(bean.isResolvable(), "No Fence bean is named '" + name + "'. Add @Named to one.");
    return bean.get();
  }

  /**
   * Fails unless every way to look the data source up finds the fence, and logs what is unfenced.
   */
  void requireFenceWon() {
    Set<String> unfenced = new TreeSet<>(pools.keySet());
    if (fenced.isPresent()) {
      String name = settings.dataSource();
      Objects.requireNonNull(pools.get(name)).getQualifiers().stream()
          .filter(it -> !(it instanceof Any))
          .forEach(it -> requireOurs(name, beans.resolve(beans.getBeans(DataSource.class, it))));
      unfenced.remove(name);
      LOG.log(Level.INFO, "Data source '" + name + "' is fenced.");
    }
    if (!unfenced.isEmpty()) {
      // The fence is an alternative, which wins every lookup that it matches.
      String hint = fenced.isPresent() ? ". Inject them by name; @Any and @All omit them." : "";
      LOG.log(Level.INFO, "These data sources are not fenced: " + unfenced + hint);
    }
    if (QuarkusSettings.isPresent("org.hibernate.reactive.mutiny.Mutiny")) {
      String why = "Hibernate Reactive is never fenced, so a former leader can still write. ";
      LOG.log(Level.WARNING, why + "Use Hibernate ORM or JDBC in leaders, jobs and locks.");
    }
  }

  private static void requireOurs(String name, Bean<?> winner) {
    String why =
        isSynthetic(winner)
            ? "the application was built without its fence. Set incumbent.data-source and incumbent.fenced at build time, and do not exclude Incumbent's beans."
            : "a bean of %s replaces the fence. Remove that bean, or set incumbent.fenced=false."
                .formatted(winner.getBeanClass().getName());
    require(isOurs(winner), "Data source '" + name + "' is not fenced, because " + why);
  }

  boolean detectsCrashes() {
    return settings.detectsCrashes(this::canDetectCrashes);
  }

  /** On MySQL and MariaDB, Agroal lends no connection for the lock. */
  private boolean canDetectCrashes() {
    int runs = settings.find("jobs.max-concurrent-runs", Integer.class).orElse(3);
    if (fenced.isEmpty() || maxSize() - runs <= 2 + FencedDataSource.CLAIM_CONNECTIONS) {
      return false;
    }
    try (Connection connection = pool().getConnection()) {
      return connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "Preparing the fence will report this failure", e);
      return false;
    }
  }

  private int maxSize() {
    return QuarkusSettings.isPresent(AGROAL) ? FencedPool.maxSize(pool()) : Integer.MAX_VALUE;
  }

  /**
   * Returns how many jobs may run at a time by default. That is half of what the application has,
   * so that requests and inner transactions get connections too.
   *
   * @throws IllegalArgumentException if Incumbent or the jobs could take the whole pool
   */
  int budget() {
    String claims = settings.text("claims-data-source").orElse(settings.dataSource());
    boolean reserves = fenced.isPresent() && claims.equals(settings.dataSource());
    int elections = (settings.isInDataSource() ? 3 : 0) + (detectsCrashes() ? 2 : 0);
    int kept = elections + (reserves ? FencedDataSource.CLAIM_CONNECTIONS : 0);
    int size = kept > 0 || fenced.isPresent() ? maxSize() : Integer.MAX_VALUE;
    int half = Math.max(1, Math.min(10, (size - kept) / 2));
    int runs = settings.find("jobs.max-concurrent-runs", Integer.class).orElse(half);
    String name = (settings.dataSource() + ".").replace("<default>.", "");
    require(
        size > kept + runs,
        "A pool of %s connections leaves none for requests: Incumbent keeps %s, and jobs can take %s (incumbent.jobs.max-concurrent-runs). Set quarkus.datasource.%sjdbc.max-size to at least %s."
            .formatted(size, kept, runs, name, kept + runs + 1));
    return runs;
  }
}
