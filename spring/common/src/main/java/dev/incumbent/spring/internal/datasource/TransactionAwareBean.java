package dev.incumbent.spring.internal.datasource;

import dev.incumbent.internal.Misuses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcOperations;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.util.ClassUtils;

/**
 * The fenced bean, if it is a {@link TransactionAwareDataSourceProxy}. MyBatis and transaction
 * managers use its target, so the fence must be below it. Spring finds a transaction by its data
 * source, so all users of that target must get the same fenced object, or some would autocommit.
 */
@SuppressWarnings("ReferenceEquality")
record TransactionAwareBean(ConfigurableListableBeanFactory beans, String name) {
  private static final Class<?> PROXY = TransactionAwareDataSourceProxy.class;

  /**
   * Whether the bean is yet to be created, and may be such a proxy. Most are declared as {@code
   * DataSource}, so this also looks for the proxy's name in the configuration class.
   */
  boolean isExpected() {
    if (beans.containsSingleton(name)
        || !(beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)) {
      return false;
    }
    var factory = definition.getResolvedFactoryMethod();
    return PROXY.isAssignableFrom(definition.getResolvableType().toClass())
        || (factory != null && mentionsProxy(factory.getDeclaringClass()));
  }

  private static boolean mentionsProxy(Class<?> type) {
    try {
      return new ClassPathResource(ClassUtils.getClassFileName(type), type)
          .getContentAsString(StandardCharsets.ISO_8859_1)
          .contains(PROXY.getSimpleName());
    } catch (IOException _) {
      return false;
    }
  }

  Optional<String> findBeanOf(DataSource target) {
    return Stream.of(beans.getBeanNamesForType(DataSource.class, false, false))
        .filter(it -> beans.containsSingleton(it) && beans.getBean(it) == target)
        .findFirst();
  }

  void rejectUnfenced(String target) {
    String cause =
        "Data source '%s' is a TransactionAwareDataSourceProxy whose target is not fenced, and MyBatis and transaction managers use that target. Set incumbent.data-source=%s.";
    throw new IllegalStateException(cause.formatted(name, target));
  }

  /** Throws if a target that the fence has replaced is also a bean. */
  void requireUnshared(DataSource target) {
    Optional<String> bean = findBeanOf(target);
    if (bean.isPresent()) {
      throw new IllegalStateException(
          "Data source '%s' is a TransactionAwareDataSourceProxy whose target is also used without the fence. Set incumbent.data-source=%s."
              .formatted(name, bean.get()));
    }
  }

  /** A template may only read, or join fenced transactions. JPA's transactions are never fenced. */
  void reportBypass(String user, @Nullable Object bean) {
    String cause =
        "Bean '%s' can write without the fence, because it uses the target of the TransactionAwareDataSourceProxy '%s' directly. Declare that target as a bean, and set incumbent.data-source to it.";
    if (!(bean instanceof JdbcOperations || bean instanceof NamedParameterJdbcOperations)) {
      throw new IllegalStateException(cause.formatted(user, name));
    }
    beans.getBean(Misuses.class).report(name, cause.formatted(user, name));
  }
}
