package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.convention.TestBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Spring does not post-process a test's replacement, which so looks like an early bean. */
@Tag("spring")
@SpringJUnitConfig(TestBeanOverrideTest.Application.class)
@TestPropertySource(properties = "incumbent.coordinator=mem:override")
@DirtiesContext
class TestBeanOverrideTest {
  @TestBean(methodName = "fake")
  Relay relay;

  static Relay fake() {
    return new Relay() {
      @Override
      public String send() {
        return "fake";
      }
    };
  }

  @Test
  void theApplicationStartsWithTheReplacement() {
    assertThat(relay.send()).isEqualTo("fake");
  }

  @ImportAutoConfiguration(IncumbentAutoConfiguration.class)
  static class Application {
    @Bean
    Relay relay() {
      return new Relay();
    }
  }

  static class Relay {
    @LeaderOnly("relay")
    public String send() {
      return "real";
    }
  }
}
