package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spring.ShardGroupProperties;
import dev.incumbent.spring.internal.IncumbentProperties;
import dev.incumbent.spring.internal.jobs.ClusterJobProperties;
import dev.incumbent.spring.internal.leader.CandidateProperties;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;

class SpringApiTest {
  @ConfigurationProperties("x")
  record Released(@DefaultValue("5") int maxTtl) {}

  @ConfigurationProperties("x")
  record Renamed(@DefaultValue("5") int ttl) {}

  @ConfigurationProperties("y")
  record OtherPrefix(@DefaultValue("5") int maxTtl) {}

  @ConfigurationProperties("x")
  record OtherType(@DefaultValue("5") String maxTtl) {}

  @ConfigurationProperties("x")
  record OtherDefault(@DefaultValue("6") int maxTtl) {}

  @ConfigurationProperties("x")
  record Grown(Renamed nested, @DefaultValue("5") int maxTtl) {}

  @Test
  void keepsEveryRecordedProperty() throws Exception {
    Promises actual = bound(IncumbentProperties.class);
    SpringApi.addBound(actual, CandidateProperties.class);
    SpringApi.addBound(actual, ClusterJobProperties.class);
    SpringApi.addBound(actual, "incumbent.shards.*", ShardGroupProperties.class);
    // This default depends on the coordinator, so no annotation has it.
    Duration ttl = new Binder(List.of()).bindOrCreate("incumbent", IncumbentProperties.class).ttl();
    actual.add("incumbent.ttl", List.of("defaults to " + ttl.toSeconds() + "s"));
    for (String file : ProjectFiles.list()) {
      if (file.matches("spring/.*/src/main/.*spring-configuration-metadata\\.json")) {
        SpringApi.addDocumented(actual, ProjectFiles.read(file));
      } else if (file.matches("spring/.*/src/main/.*AutoConfiguration\\.imports")) {
        SpringApi.addAutoConfigurations(actual, ProjectFiles.read(file));
      }
    }
    actual.check("spring.txt");
  }

  @Test
  void reportsAPropertyWithAnotherNameTypeOrDefault() throws Exception {
    assertThat(broken(Renamed.class)).containsExactly("x.max-ttl is gone");
    assertThat(broken(OtherPrefix.class)).containsExactly("x.max-ttl is gone");
    assertThat(broken(OtherType.class))
        .containsExactly("x.max-ttl no longer has: is bound to a int");
    assertThat(broken(OtherDefault.class))
        .containsExactly("x.max-ttl no longer has: defaults to 5");
  }

  @Test
  void acceptsANewPropertyAndListsItByItsPath() throws Exception {
    assertThat(broken(Grown.class)).isEmpty();
    assertThat(bound(Grown.class).of("x.nested.ttl")).contains("defaults to 5");
  }

  @Test
  void reportsADocumentedPropertyOrAnAutoConfigurationThatIsGone() {
    assertThat(declared("a.enabled", "a.One").brokenBy(declared("b.enabled", "a.Two")))
        .containsExactly("a.enabled is gone", "auto-configurations no longer has: a.One");
  }

  private static Promises declared(String property, String imports) {
    Promises promises = new Promises();
    SpringApi.addDocumented(
        promises, "{\"properties\":[{\"name\":\"%s\",\"type\":\"B\"}]}".formatted(property));
    SpringApi.addAutoConfigurations(promises, imports);
    return promises;
  }

  private static List<String> broken(Class<?> after) throws Exception {
    return bound(Released.class).brokenBy(bound(after));
  }

  private static Promises bound(Class<?> record) throws Exception {
    Promises promises = new Promises();
    SpringApi.addBound(promises, record);
    return promises;
  }
}
