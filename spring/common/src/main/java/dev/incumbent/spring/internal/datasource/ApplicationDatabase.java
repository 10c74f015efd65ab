package dev.incumbent.spring.internal.datasource;

import dev.incumbent.Incumbent;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.spring.internal.IncumbentProperties;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;

/** Which of the application's data sources holds the elections and is fenced. */
public record ApplicationDatabase(
    ConfigurableListableBeanFactory beans, IncumbentProperties properties) {

  /**
   * The bean name: the configured one, else the only default candidate, else the primary one.
   *
   * @throws IllegalArgumentException if the configured bean does not exist
   */
  Optional<String> findName() {
    List<String> names = names();
    Optional<String> set = properties.findDataSource();
    if (set.isPresent()) {
      requireBean("incumbent.data-source", set.get(), names);
      return set;
    }
    List<String> defaults =
        names.size() == 1 ? names : names.stream().filter(this::isDefault).toList();
    return defaults.size() == 1
        ? Optional.of(defaults.getFirst())
        : names.stream().filter(this::isPrimary).findFirst();
  }

  /**
   * The data source itself.
   *
   * @throws IllegalStateException if there is none, or several of which none is primary
   */
  public DataSource get() {
    return find()
        .orElseThrow(() ->
            new IllegalStateException(
                names().isEmpty()
                    ? "incumbent.coordinator is datasource, but the application has no"
                        + " DataSource. Add spring-boot-starter-jdbc and set"
                        + " spring.datasource.url."
                    : "The application has the data sources "
                        + names()
                        + " and none is primary. Set incumbent.data-source to one of them, or"
                        + " incumbent.fenced=false if you use an external coordinator."));
  }

  public Optional<DataSource> find() {
    return findName().map(name -> beans.getBean(name, DataSource.class));
  }

  /**
   * The separate data source for the fence's claims, if one is set.
   *
   * @throws IllegalArgumentException if there is no such bean
   */
  Optional<DataSource> findClaims() {
    String name = properties.claimsDataSource();
    if (name != null) {
      requireBean("incumbent.claims-data-source", name, allNames());
    }
    if (name != null && names().isEmpty()) {
      throw new IllegalArgumentException(
          "incumbent.claims-data-source names the only data source. Declare it with"
              + " @Bean(defaultCandidate = false), so that Spring Boot still creates the main one.");
    }
    return Optional.ofNullable(name).map(it -> beans.getBean(it, DataSource.class));
  }

  /**
   * The fence that wraps the data source.
   *
   * @throws IllegalStateException if fencing is enabled but the data source is not wrapped
   */
  public Optional<FencedDataSource> findFence() {
    var _ = findClaims();
    boolean isWanted = wantsFence() && !names().isEmpty() && !isUnsupported();
    Optional<DataSource> own = isWanted ? Optional.of(get()) : find();
    Optional<FencedDataSource> fence = own.flatMap(ApplicationDatabase::unwrapFence);
    if (isWanted && fence.isEmpty()) {
      String name = findName().orElse("");
      String why =
          findProxiedScope(beans, name)
              .map(it ->
                  "it has the scope '%s', and a fence must outlast its pools. Add a @Primary singleton DataSource that returns new DelegatingDataSource(%s)"
                      .formatted(it, name))
              .orElse(
                  "a BeanPostProcessor or one of its dependencies requested it too early. Inject an"
                      + " ObjectProvider<DataSource> there, declare the bean as a FencedDataSource");
      throw new IllegalStateException(
          "Data source '%s' is not fenced, because %s, or set incumbent.fenced=false."
              .formatted(name, why));
    }
    return fence;
  }

  boolean hasIncumbent() {
    return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, Incumbent.class, true, false)
            .length
        > 0;
  }

  boolean wantsFence() {
    return properties.fenced() && (properties.coordinator() != null || hasIncumbent());
  }

  private boolean isUnsupported() {
    return findName().map(List::of).orElseGet(this::names).stream()
        .map(it -> beans.getBean(it, DataSource.class))
        .allMatch(it -> unwrapFence(it).isEmpty() && isExempt(it));
  }

  /**
   * Whether the application has only an {@link Incumbent} bean, and a database that no fence
   * supports. With {@code incumbent.coordinator}, that is an error instead.
   */
  boolean isExempt(DataSource pool) {
    if (properties.coordinator() != null || IncumbentProperties.isTrainingRun()) {
      return false;
    }
    // Through a fence, which sets the driver's login timeout before the pool starts.
    try (Connection connection = FencedDataSource.of(pool).getConnection()) {
      var _ = SqlDialect.of(connection);
      return false;
    } catch (SQLException | RuntimeException e) {
      // A database that is down may well be supported.
      return e instanceof RejectedException;
    }
  }

  /** The scope of a bean behind a scoped proxy, such as {@code refresh}. */
  public static Optional<String> findProxiedScope(
      ConfigurableListableBeanFactory beans, String name) {
    return Optional.of(ScopedProxyUtils.getTargetBeanName(name))
        .filter(beans::containsBeanDefinition)
        .map(it -> beans.getMergedBeanDefinition(it).getScope());
  }

  static Optional<FencedDataSource> unwrapFence(DataSource source) {
    try {
      return source.isWrapperFor(FencedDataSource.class)
          ? Optional.of(source.unwrap(FencedDataSource.class))
          : Optional.empty();
    } catch (SQLException e) {
      throw new IllegalStateException("The data source cannot be unwrapped: " + e.getMessage(), e);
    }
  }

  private List<String> names() {
    return allNames().stream().filter(it -> !it.equals(properties.claimsDataSource())).toList();
  }

  private List<String> allNames() {
    return Arrays.asList(beans.getBeanNamesForType(DataSource.class, true, false));
  }

  private static void requireBean(String property, String name, List<String> known) {
    if (!known.contains(name)) {
      throw new IllegalArgumentException(
          "%s is '%s', but there is no such DataSource bean. Use one of %s."
              .formatted(property, name, known));
    }
  }

  private boolean isDefault(String name) {
    return !beans.containsBeanDefinition(name)
        || !(definition(name) instanceof AbstractBeanDefinition bean)
        || (bean.isAutowireCandidate() && bean.isDefaultCandidate());
  }

  private boolean isPrimary(String name) {
    return beans.containsBeanDefinition(name) && definition(name).isPrimary();
  }

  private BeanDefinition definition(String name) {
    return beans.getMergedBeanDefinition(name);
  }

  public static void createTable(FencedDataSource fenced) throws SQLException {
    try {
      fenced.create();
    } catch (SQLFeatureNotSupportedException e) {
      throw e;
    } catch (SQLException e) {
      throw new SQLException(
          "Cannot create the table incumbent_fence ("
              + String.valueOf(e.getMessage()).lines().findFirst().orElse("")
              + "). If this database user cannot create tables, create it with a migration and"
              + " set incumbent.create-tables=false.",
          e.getSQLState(),
          e.getErrorCode(),
          e);
    }
  }
}
