package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.convention.TestBean;

/** Spring does not post-process a test's replacement, which so looks like an early bean. */
@Tag("spring")
class TestBeanOverrideTest {
  /** Does not use Spring's extension, which needs JUnit 6 on Boot 4. */
  @Test
  void theApplicationStartsWithTheReplacement() throws Exception {
    UserTests test = new UserTests();
    TestContextManager spring = new TestContextManager(UserTests.class);
    spring.prepareTestInstance(test);
    try {
      assertThat(test.relay.send()).isEqualTo("fake");
    } finally {
      spring.getTestContext().markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
    }
  }

  @ContextConfiguration(classes = Application.class)
  @TestPropertySource(properties = "incumbent.coordinator=mem:override")
  static class UserTests {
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
