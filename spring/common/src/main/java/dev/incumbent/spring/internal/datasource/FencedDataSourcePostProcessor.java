package dev.incumbent.spring.internal.datasource;

import com.zaxxer.hikari.pool.ProxyConnection;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.internal.PoolHandle;
import dev.incumbent.internal.Misuses;
import dev.incumbent.spi.Counters;
import dev.incumbent.spring.internal.IncumbentProperties;
import dev.incumbent.spring.internal.Libraries;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Wraps the application's data source in the fence, so that every write made through it under a
 * leadership is checked.
 */
@SuppressWarnings("ReferenceEquality")
public final class FencedDataSourcePostProcessor
    implements BeanPostProcessor, SmartInitializingSingleton {
  private final ObjectProvider<ApplicationDatabase> database;
  private final ObjectProvider<Counters> counters;

  /** Where the calls go of each bean that may become a {@link TransactionAwareBean}'s target. */
  private final Map<String, AtomicReference<DataSource>> targets = new ConcurrentHashMap<>();

  private final Queue<Runnable> startupChecks = new ConcurrentLinkedQueue<>();
  private volatile boolean started;

  /** Sees each bean and its name, once the fence has replaced a proxy's target. */
  private volatile BiConsumer<@Nullable Object, String> targetUsers = (_, _) -> {};

  public FencedDataSourcePostProcessor(
      ObjectProvider<ApplicationDatabase> database, ObjectProvider<Counters> counters) {
    this.database = database;
    this.counters = counters;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    targetUsers.accept(bean, beanName);
    if (!(bean instanceof DataSource pool) || bean instanceof FencedDataSource) {
      return bean;
    }
    if (!database.getObject().wantsFence()) {
      return forTests(pool, beanName);
    }
    Optional<String> chosen = database.getObject().findName();
    boolean isChosen = chosen.filter(beanName::equals).isPresent();
    if (isChosen && database.getObject().isExempt(pool)) {
      String cause =
          "Data source '%s' is not fenced, because the fence does not support its database. Set incumbent.fenced=false to accept that.";
      database.getObject().beans().getBean(Misuses.class).warnOnce(cause.formatted(beanName));
      return bean;
    }
    if (Libraries.HAS_SPRING_JDBC && chosen.isPresent()) {
      var aware = new TransactionAwareBean(database.getObject().beans(), chosen.get());
      if (isChosen && pool instanceof TransactionAwareDataSourceProxy) {
        return fenceTarget(aware, pool);
      }
      if (!isChosen && aware.isExpected()) {
        var target = new AtomicReference<>(pool);
        targets.put(beanName, target);
        return ofSameType(pool, target::get);
      }
    }
    return isChosen ? around(pool) : bean;
  }

  /** Only PostgreSQL has protected tables. */
  private DataSource forTests(DataSource pool, String beanName) {
    if (!database.getObject().properties().isUnfencedTest()
        || IncumbentProperties.isTrainingRun()
        || !ClassUtils.isPresent("org.postgresql.Driver", null)
        || database.getObject().findName().filter(beanName::equals).isEmpty()) {
      return pool;
    }
    TestTableAccess access = new TestTableAccess(pool);
    afterStartup(access::findTables);
    return ofSameType(pool, access::dataSource);
  }

  private DataSource fenceTarget(TransactionAwareBean aware, DataSource bean) {
    var proxy = (TransactionAwareDataSourceProxy) bean;
    DataSource pool = Objects.requireNonNull(proxy.getTargetDataSource());
    if (ApplicationDatabase.unwrapFence(pool).isPresent()) {
      return bean;
    }
    Optional<String> poolBean = aware.findBeanOf(pool);
    var shared = poolBean.map(targets::get);
    if (shared.isPresent()) {
      shared.get().updateAndGet(it -> fence(it, pool));
    } else if (poolBean.isPresent()) {
      // Other beans may already have the pool.
      aware.rejectUnfenced(poolBean.get());
    } else {
      var target = new ReplacedTarget(pool, around(pool));
      proxy.setTargetDataSource(target.fenced());
      startupChecks.add(() -> aware.requireUnshared(pool));
      // A lambda that captured the target would make this class's reflection require spring-tx.
      Predicate<@Nullable Object> adopt = target::adopt;
      targetUsers =
          (user, name) -> {
            if (adopt.test(user)) {
              afterStartup(() -> aware.reportBypass(name, user));
            }
          };
      // Beans that are still being created are post-processed later.
      Stream.of(aware.beans().getSingletonNames())
          .filter(aware.beans()::containsSingleton)
          .forEach(it -> targetUsers.accept(aware.beans().getSingleton(it), it));
    }
    return bean;
  }

  @Override
  public void afterSingletonsInstantiated() {
    started = true;
    startupChecks.forEach(Runnable::run);
  }

  private void afterStartup(Runnable check) {
    if (started) {
      check.run();
    } else {
      startupChecks.add(check);
    }
  }

  private DataSource around(DataSource pool) {
    FencedDataSource fenced = fence(pool, pool);
    return ofSameType(pool, () -> fenced);
  }

  /** Claims never go through {@code bean}, which may lead to this fence. */
  private FencedDataSource fence(DataSource pool, DataSource bean) {
    FencedDataSource.Builder builder = FencedDataSource.builder(pool);
    IncumbentProperties properties = database.getObject().properties();
    if (properties.dataSource() == null) {
      Routers.warnOf(pool, database.getObject().beans().getBean(Misuses.class));
    }
    builder.keepIdleTimeout(properties.keepIdleTimeout());
    Optional.ofNullable(properties.schema()).ifPresent(builder::schema);
    database.getObject().findClaims().filter(it -> it != bean).ifPresent(builder::claimsThrough);
    counters.ifAvailable(builder::counters);
    return builder.build();
  }

  /**
   * Keeps the pool's type for beans that inject it. Methods that {@code DataSource} does not
   * declare go directly to the pool.
   */
  private static DataSource ofSameType(DataSource pool, Supplier<DataSource> fenced) {
    ProxyFactory proxy = new ProxyFactory(pool);
    int modifiers = pool.getClass().getModifiers();
    proxy.setProxyTargetClass(!Modifier.isFinal(modifiers) && !Modifier.isPrivate(modifiers));
    proxy.addAdvice(
        (MethodInterceptor)
            call -> {
              Method called = call.getMethod();
              if (called.getName().equals("evictConnection")
                  && called.getParameterCount() == 1
                  && call.getArguments()[0] instanceof Connection connection) {
                return AopUtils.invokeJoinpointUsingReflection(
                    pool, called, new Object[] {belowFence(connection)});
              }
              Method general =
                  ReflectionUtils.findMethod(
                      DataSource.class, called.getName(), called.getParameterTypes());
              return general == null
                  ? call.proceed()
                  : AopUtils.invokeJoinpointUsingReflection(
                      fenced.get(), general, call.getArguments());
            });
    try {
      return (DataSource) proxy.getProxy(pool.getClass().getClassLoader());
    } catch (AopConfigException | IllegalArgumentException | LinkageError _) {
      // A servlet container's class loader cannot see Spring, and a named module is not open to it.
      proxy.setProxyTargetClass(false);
      return (DataSource) proxy.getProxy();
    }
  }

  /** HikariCP evicts only connections of its own class, and silently ignores others. */
  private static Connection belowFence(Connection connection) {
    try {
      Connection lent = connection.unwrap(PoolHandle.class).connection();
      // A job's connection has another proxy, which tracks its statements.
      return lent instanceof ProxyConnection ? lent : lent.unwrap(ProxyConnection.class);
    } catch (SQLException | RuntimeException | NoClassDefFoundError _) {
      // It is not fenced, or not HikariCP's, or has been evicted with its abandoned job.
      return connection;
    }
  }
}
