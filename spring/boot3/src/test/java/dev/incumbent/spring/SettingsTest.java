package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spring.internal.IncumbentProperties;
import dev.incumbent.spring.internal.leader.CandidateProperties;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;

/** What can be set, and what an application is told that sets something else. */
@Tag("spring")
class SettingsTest {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(IncumbentAutoConfiguration.class));

  @Test
  void badValuesAreNamedWithWhatIsAllowed() {
    refuses("incumbent.ttl=10ms", "incumbent.ttl: ttl 10 ms is out of range: expected 500 ms to");
    refuses("incumbent.coordinator=database", "incumbent.coordinator is 'database': expected");
    refuses("incumbent.candidate=a\nb", "incumbent.candidate: candidate name");
    refuses(
        "incumbent.coordinator=datasource",
        "the application has no DataSource. Add spring-boot-starter");
    refuses("incumbent.startup-wait=-1s", "incumbent.startup-wait is PT-1S: expected 0s to");
    refuses("incumbent.max-failures=-1", "incumbent.max-failures is -1: expected");
    refuses("incumbent.claims-data-source=none", "incumbent.claims-data-source is 'none', but");
    refuses("incumbent.fast-failover=true", "incumbent.fast-failover requires a fence");
    refuses("incumbent.coordinator=nowhere:1", "no known scheme");
    refuses("incumbent.priority=1001", "incumbent.priority is 1001: expected -1000 to 1000");
    refuses("incumbent.prefer-after=-1s", "incumbent.prefer-after: preference delay -1000 ms");
    refuses("incumbent.prefer-interval=5s", "Also set incumbent.prefer-after");
    refuses("incumbent.prefer-after=5s;incumbent.prefer-interval=5", "incumbent.prefer-interval: ");
  }

  private void refuses(String setting, String message) {
    application
        .withPropertyValues(setting.split(";", -1))
        .run(it -> {
          assertThat(it).hasFailed();
          assertThat(it.getStartupFailure()).rootCause().hasMessageContaining(message);
        });
  }

  @Test
  void aMethodForTheLeaderNeedsACoordinator() {
    application
        .withUserConfiguration(Guarded.class)
        .run(it ->
            assertThat(it.getStartupFailure())
                .rootCause()
                .hasMessageContaining("@LeaderOnly(\"job\") needs a coordinator: set"));
  }

  @Test
  void anElectionThatIsNamedLikeAJobFailsTheStart() {
    application
        .withPropertyValues("incumbent.coordinator=mem:lookalike")
        .withBean(NamedLikeAJob.class)
        .run(it ->
            assertThat(it.getStartupFailure())
                .rootCause()
                .hasMessageContaining("'job/cleanup' is reserved"));
  }

  static class NamedLikeAJob {
    @LeaderOnly("job/cleanup")
    void run() {}
  }

  @Test
  void periodicOptionsAreRejectedOnlyIfAMethodWouldUseThem() {
    ApplicationContextRunner periodic =
        application
            .withPropertyValues("incumbent.coordinator=mem:periodic")
            .withBean(LeadOptions.class, () -> LeadOptions.every(Duration.ofDays(1)));
    periodic.run(it -> assertThat(it).hasNotFailed());
    periodic
        .withUserConfiguration(Guarded.class)
        .run(it ->
            assertThat(it.getStartupFailure())
                .rootCause()
                .hasMessageContaining("was created with LeadOptions.every()"));
  }

  @Test
  void methodsThatCannotBeGuardedAreRefused() {
    application
        .withUserConfiguration(GoesOn.class)
        .run(it ->
            assertThat(it.getStartupFailure())
                .rootCause()
                .hasMessageContaining("GoesOn.later() ends when it returns"));
    application
        .withUserConfiguration(GoesOnAsStage.class)
        .run(it ->
            assertThat(it.getStartupFailure())
                .rootCause()
                .hasMessageContaining("GoesOnAsStage.later() ends when it returns"));
    application
        .withUserConfiguration(NotOverridable.class)
        .run(it ->
            assertThat(it.getStartupFailure())
                .rootCause()
                .hasMessageContaining("NotOverridable.run() has no effect"));
  }

  @Test
  void ofSeveralDataSourcesOneMustBeChosen() {
    ApplicationContextRunner two =
        application
            .withUserConfiguration(Two.class)
            .withPropertyValues("incumbent.coordinator=datasource");
    two.run(it ->
        assertThat(it.getStartupFailure())
            .rootCause()
            .hasMessageContaining("[orders, reports] and none is primary"));
    two.withPropertyValues("incumbent.data-source=other")
        .run(it ->
            assertThat(it.getStartupFailure())
                .rootCause()
                .hasMessageContaining("Use one of [orders, reports]"));
    two.withPropertyValues("incumbent.data-source=orders")
        .run(it -> {
          assertThat(it).hasSingleBean(Incumbent.class);
          assertThat(isFenced(it.getBean("orders", DataSource.class))).isTrue();
          assertThat(isFenced(it.getBean("reports", DataSource.class))).isFalse();
        });
  }

  @Test
  void aDataSourceIsNotLeftWithoutItsFence() {
    application
        .withUserConfiguration(Early.class)
        .withPropertyValues("incumbent.coordinator=datasource")
        .run(it ->
            assertThat(it.getStartupFailure())
                .rootCause()
                .hasMessageContaining("Data source 'early' is not fenced"));
    application
        .withUserConfiguration(Two.class)
        .withPropertyValues("incumbent.coordinator=mem:two")
        .run(it ->
            assertThat(it.getStartupFailure())
                .rootCause()
                .hasMessageContaining("[orders, reports] and none is primary"));
  }

  @Test
  void theDefaultOfSeveralDataSourcesIsFenced() {
    application
        .withUserConfiguration(Second.class)
        .withPropertyValues("incumbent.coordinator=datasource")
        .run(it -> {
          assertThat(isFenced(it.getBean("first", DataSource.class))).isTrue();
          assertThat(isFenced(it.getBean("second", DataSource.class))).isFalse();
        });
  }

  @Test
  void aClientWithoutAClassOfItsOwnIsGuardedToo() {
    application
        .withUserConfiguration(Clients.class)
        .withPropertyValues("incumbent.coordinator=mem:clients")
        .run(it -> {
          LeaderElections elections = it.getBean(LeaderElections.class);
          Replica.await(() -> elections.findLeadership("job").isPresent(), "it leads");
          assertThat(it.getBean(Client.class).ping()).isEqualTo("pong");
        });
  }

  @Test
  void withoutACoordinatorNothingIsChanged() {
    application
        .withUserConfiguration(Two.class)
        .run(it -> {
          assertThat(it).hasNotFailed().doesNotHaveBean(Incumbent.class);
          assertThat(it.getBean("orders")).isInstanceOf(JdbcDataSource.class);
        });
  }

  private static boolean isFenced(DataSource source) throws SQLException {
    return source.isWrapperFor(FencedDataSource.class);
  }

  @Test
  void aDatabaseThatTheApplicationEmbedsIsFencedToo() {
    application
        .withUserConfiguration(Embedded.class)
        .withPropertyValues("incumbent.coordinator=datasource")
        .run(it -> assertThat(isFenced(it.getBean(EmbeddedDatabase.class))).isTrue());
  }

  @Test
  void editorsKnowEachSetting() throws Exception {
    String metadata;
    try (var file =
        IncumbentProperties.class.getResourceAsStream(
            "/META-INF/spring-configuration-metadata.json")) {
      assertThat(file).isNotNull();
      metadata = new String(file.readAllBytes(), StandardCharsets.UTF_8);
    }
    assertThat(
            Stream.of(IncumbentProperties.class, CandidateProperties.class)
                .flatMap(it -> Arrays.stream(it.getRecordComponents())))
        .map(RecordComponent::getName)
        .map(it -> it.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT))
        .allSatisfy(it -> assertThat(metadata).contains("\"incumbent." + it + "\""));
  }

  @Configuration(proxyBeanMethods = false)
  static class Guarded {
    @LeaderOnly("job")
    void run() {}
  }

  @Configuration(proxyBeanMethods = false)
  static class GoesOn {
    @LeaderOnly("job")
    CompletableFuture<Void> later() {
      return new CompletableFuture<>();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class GoesOnAsStage {
    @LeaderOnly("job")
    CompletionStage<Void> later() {
      return new CompletableFuture<>();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Early {
    @Bean
    static DataSource early() {
      return Two.source("early");
    }

    @Bean
    static BeanPostProcessor needsIt(DataSource early) {
      return new BeanPostProcessor() {};
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Second {
    @Bean
    DataSource first() {
      return Two.source("first");
    }

    @Bean(defaultCandidate = false)
    DataSource second() {
      return Two.source("second");
    }
  }

  interface Client {
    @LeaderOnly("job")
    String ping();
  }

  @Configuration(proxyBeanMethods = false)
  static class Clients {
    /** As Feign and MyBatis make theirs. */
    @Bean
    Client client() {
      return (Client)
          Proxy.newProxyInstance(
              Client.class.getClassLoader(),
              new Class<?>[] {Client.class},
              (proxy, method, args) ->
                  switch (method.getName()) {
                    case "equals" -> proxy == args[0];
                    case "hashCode" -> 1;
                    default -> "pong";
                  });
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class NotOverridable {
    @LeaderOnly("job")
    final void run() {}
  }

  @Configuration(proxyBeanMethods = false)
  static class Embedded {
    @Bean
    EmbeddedDatabase database() {
      return new EmbeddedDatabaseBuilder()
          .setType(EmbeddedDatabaseType.H2)
          .generateUniqueName(true)
          .build();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Two {
    @Bean
    DataSource orders() {
      return source("orders");
    }

    @Bean
    DataSource reports() {
      return source("reports");
    }

    private static DataSource source(String name) {
      JdbcDataSource source = new JdbcDataSource();
      source.setURL(Replica.memory(name));
      source.setUser("sa");
      return source;
    }
  }
}
