package dev.incumbent.quarkus.internal;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fencing.Fence;
import dev.incumbent.spi.Counters;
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
import java.lang.annotation.Annotation;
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
  private static final String FENCED_POOL = "dev.incumbent.quarkus.internal.FencedPool";

  private final BeanManager beans;
  private final QuarkusSettings settings;

  /**
   * Quarkus' own beans. Listing beans resolves no alternatives, so the replaced one is here too.
   */
  private final Map<String, Bean<?>> pools = new TreeMap<>();

  private final Optional<String> schema;
  private final Optional<FencedDataSource> fenced;

  QuarkusDatabase(BeanManager beans, QuarkusSettings settings, Instance<Counters> counters)
      throws SQLException {
    this.beans = beans;
    this.settings = settings;
    for (Bean<?> bean : beans.getBeans(DataSource.class, Any.Literal.INSTANCE)) {
      if (!bean.isAlternative()) {
        pools.merge(name(bean), bean, (one, other) -> isSynthetic(one) ? one : other);
      }
    }
    boolean isFenced =
        settings.isFenced()
            && (!pools.isEmpty() || settings.find("data-source", String.class).isPresent());
    schema =
        settings.find("schema", String.class).isEmpty()
                && (isFenced || settings.isInDataSource())
                && settings.hasSchemaTenants()
            ? Optional.of(currentSchema())
            : settings.find("schema", String.class);
    fenced = isFenced ? Optional.of(fence(counters)) : Optional.empty();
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
      return Optional.ofNullable(connection.getSchema())
          .orElseThrow(
              () ->
                  new IllegalStateException(
                      "Tenants change the schema of the connections, which have no default one. Set incumbent.schema to a schema for Incumbent's tables."));
    }
  }

  private FencedDataSource fence(Instance<Counters> counters) {
    FencedDataSource.Builder builder = FencedDataSource.builder(pool());
    schema.ifPresent(builder::schema);
    settings
        .find("claims-data-source", String.class)
        .ifPresent(it -> builder.claimsThrough(pool("claims-data-source", it)));
    counters.forEach(builder::counters);
    return builder.keepIdleTimeout(settings.flag("keep-idle-timeout", false)).build();
  }

  DataSource pool() {
    return pool("data-source", settings.dataSource());
  }

  private DataSource pool(String property, String name) {
    Bean<?> bean = pools.get(name);
    if (bean == null) {
      throw new IllegalStateException(
          pools.isEmpty()
              ? "The application has no data source. Add a JDBC driver's extension, or set incumbent.coordinator to a URI."
              : "There is no data source '%s'. Set incumbent.%s to one of %s."
                  .formatted(name, property, pools.keySet()));
    }
    return (DataSource)
        ClientProxy.unwrap(
            beans.getReference(bean, DataSource.class, beans.createCreationalContext(bean)));
  }

  Optional<String> schema() {
    return schema;
  }

  Optional<FencedDataSource> findFenced() {
    return fenced;
  }

  FencedDataSource fenced() {
    return fenced.orElseThrow(
        () ->
            new IllegalStateException(
                "Jobs and FencedDataSource need a fenced data source. Add a data source, and leave incumbent.fenced on."));
  }

  /** The data source's fence, if there is one, and the fence beans of these names. */
  List<Fence> fences(List<String> names) {
    return Stream.concat(
            fenced.stream().map(FencedDataSource::fence), names.stream().map(this::fenceBean))
        .toList();
  }

  Fence fenceBean(String name) {
    Instance<Fence> bean = beans.createInstance().select(Fence.class, NamedLiteral.of(name));
    if (!bean.isResolvable()) {
      throw new IllegalArgumentException(
          "There is no Fence bean '%s'. Produce one with @Named(\"%s\").".formatted(name, name));
    }
    return bean.get();
  }

  /**
   * Fails unless every way to look the data source up finds the fence, and logs what is unfenced.
   */
  void requireFenceWon() {
    Set<String> unfenced = new TreeSet<>(pools.keySet());
    if (fenced.isPresent()) {
      Bean<?> pool = Objects.requireNonNull(pools.get(settings.dataSource()));
      for (Annotation qualifier : pool.getQualifiers()) {
        if (!(qualifier instanceof Any)) {
          requireOurs(beans.resolve(beans.getBeans(DataSource.class, qualifier)));
        }
      }
      unfenced.remove(settings.dataSource());
      LOG.log(Level.INFO, "Data source '" + settings.dataSource() + "' is fenced.");
    }
    if (!unfenced.isEmpty()) {
      LOG.log(
          Level.INFO,
          "These data sources are not fenced, so a former leader can still write to them: "
              + unfenced);
    }
    if (QuarkusSettings.isPresent("org.hibernate.reactive.mutiny.Mutiny")) {
      LOG.log(
          Level.WARNING,
          "Hibernate Reactive is never fenced, so a former leader can still write through it. Use Hibernate ORM or JDBC in leaders, jobs and locks.");
    }
  }

  private void requireOurs(Bean<?> winner) {
    if (!winner.getBeanClass().getName().equals(FENCED_POOL)) {
      throw new IllegalStateException(
          "Data source '%s' is not fenced, because %s."
              .formatted(
                  settings.dataSource(),
                  isSynthetic(winner)
                      ? "the application was built without its fence. Set incumbent.data-source and incumbent.fenced at build time, and do not exclude Incumbent's beans"
                      : "a bean of %s replaces the fence. Remove that bean, or set incumbent.fenced=false"
                          .formatted(winner.getBeanClass().getName())));
    }
  }

  /**
   * Returns how many jobs may run at a time by default. That is half of what the application has,
   * so that requests and inner transactions get connections too.
   *
   * @throws IllegalStateException if Incumbent or the jobs could take the whole pool
   */
  int budget() {
    boolean reserves =
        fenced.isPresent() && settings.find("claims-data-source", String.class).isEmpty();
    int kept =
        (settings.isInDataSource() ? 3 : 0)
            + (settings.detectsCrashes() ? 2 : 0)
            + (reserves ? FencedDataSource.CLAIM_CONNECTIONS : 0);
    if (kept == 0 && fenced.isEmpty()) {
      return 1;
    }
    DataSource pool = pool();
    int size =
        QuarkusSettings.isPresent("io.agroal.api.AgroalDataSource")
            ? FencedPool.maxSize(pool)
            : Integer.MAX_VALUE;
    int runs =
        settings
            .find("jobs.max-concurrent-runs", Integer.class)
            .orElse(Math.max(1, Math.min(10, (size - kept) / 2)));
    if (size <= kept + runs) {
      String name =
          settings.dataSource().equals(QuarkusSettings.DEFAULT_DATA_SOURCE)
              ? ""
              : settings.dataSource() + ".";
      throw new IllegalStateException(
          ("A pool of %s connections leaves none for requests: Incumbent keeps %s, and jobs can take %s"
                  + " (incumbent.jobs.max-concurrent-runs). Set quarkus.datasource.%sjdbc.max-size to at least %s.")
              .formatted(size, kept, runs, name, kept + runs + 1));
    }
    return runs;
  }
}
