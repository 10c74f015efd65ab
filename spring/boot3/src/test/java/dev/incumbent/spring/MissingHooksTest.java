package dev.incumbent.spring;

import static dev.incumbent.testing.ChangedLibrary.NOTHING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.error.RejectedException;
import dev.incumbent.spring.internal.components.ComponentControl;
import dev.incumbent.spring.internal.jpa.OpenView;
import dev.incumbent.testing.ChangedLibrary;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionUtils;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.integration.kafka.inbound.KafkaInboundGateway;
import org.springframework.integration.kafka.inbound.KafkaMessageDrivenChannelAdapter;
import org.springframework.integration.kafka.inbound.KafkaMessageSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ConsumerProperties;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A library that lacks the starter's hook fails the call that needs it. */
@Tag("spring")
@Isolated // A second copy of Spring Boot configures the JVM's logging.
class MissingHooksTest {
  @ParameterizedTest
  @CsvSource({
    "openView, org.springframework.orm, spring-orm, is rejected",
    "openView, getEventEngine, hibernate-core, is rejected"
  })
  void reportsAJpaLibrary(String scenario, String hook, String library, String consequence)
      throws Exception {
    assertThat(ChangedLibrary.run(hook, getClass(), scenario, library))
        .singleElement()
        .asString()
        .contains(library, consequence);
  }

  @ParameterizedTest
  @CsvSource({
    "myBatisScope, SqlSessionHolder, mybatis-spring, outdated rows",
    "bindEndpoints, messageListenerContainer, spring-integration-kafka, without the fence",
    "bindEndpoints, getTransactionManager, spring-kafka, without a rollback",
    "lock, getXID, dynamic-datasource, after a lock's release"
  })
  void failsWhereTheHookIsNeeded(String scenario, String hook, String library, String consequence)
      throws Exception {
    assertThat(ChangedLibrary.failureOf(hook, getClass(), scenario)).contains(library, consequence);
  }

  @ParameterizedTest
  @ValueSource(strings = {"openView", "myBatisScope", "bindEndpoints", "lock"})
  void reportsNoIntactHook(String scenario) throws Exception {
    assertThat(ChangedLibrary.run(NOTHING, getClass(), scenario)).isEmpty();
  }

  /** The announced removal takes the setter along with the getter, so no application can use it. */
  @Test
  void reportsNoPropertyThatSpringKafkaHasRemoved() throws Exception {
    assertThat(ChangedLibrary.run("etTransactionManager", getClass(), "bindEndpoints")).isEmpty();
  }

  static void openView(String[] libraries) {
    var bean = new LocalContainerEntityManagerFactoryBean();
    bean.setDataSource(database());
    bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    bean.setManagedTypes(PersistenceManagedTypes.of());
    bean.afterPropertiesSet();
    try (EntityManagerFactory factory = bean.getObject();
        EntityManager view = factory.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
      try {
        runTwoBodies();
      } catch (RejectedException _) {
        assertThat(libraries).containsExactly("spring-orm");
      }
      TransactionSynchronizationManager.unbindResource(factory);
    }
  }

  static void myBatisScope(String[] unused) {
    DataSource database = database();
    var environment = new Environment("test", new SpringManagedTransactionFactory(), database);
    var factory = new SqlSessionFactoryBuilder().build(new Configuration(environment));
    var scope = new TransactionTemplate(new DataSourceTransactionManager(database));
    scope.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);
    scope.executeWithoutResult(_ -> {
      SqlSessionUtils.getSqlSession(factory);
      runTwoBodies();
    });
  }

  private static void runTwoBodies() {
    new OpenView(new StaticListableBeanFactory(), null).close();
    new OpenView(new StaticListableBeanFactory(), null).close();
  }

  /** A polled source has no container, and so needs no hook. */
  static void bindEndpoints(String[] unused) {
    var replies = new KafkaTemplate<String, String>(new DefaultKafkaProducerFactory<>(Map.of()));
    var consumers = new DefaultKafkaConsumerFactory<String, String>(Map.of("max.poll.records", 1));
    ComponentControl.of("adapter", new KafkaMessageDrivenChannelAdapter<>(container()));
    ComponentControl.of("gateway", new KafkaInboundGateway<>(container(), replies));
    ComponentControl.of("source", new KafkaMessageSource<>(consumers, new ConsumerProperties("a")));
  }

  static void lock(String[] unused) {
    org.h2.Driver.load();
    List<Class<?>> beans =
        List.of(DynamicDataSourceTest.Database.class, DynamicDataSourceTest.Transfers.class);
    try (Replica replica = Replica.start(beans, "a", Replica.memory("hooks" + UUID.randomUUID()))) {
      replica.bean(DynamicDataSourceTest.Transfers.class).locked(() -> {});
      assertThat(replica.bean(ReplicaStatus.class).details().get("problems")).isNull();
    }
  }

  private static KafkaMessageListenerContainer<String, String> container() {
    return new KafkaMessageListenerContainer<>(
        new DefaultKafkaConsumerFactory<>(Map.of()), new ContainerProperties("orders"));
  }

  private static DataSource database() {
    return new SimpleDriverDataSource(new org.h2.Driver(), "jdbc:h2:mem:");
  }
}
