package shop;

import io.quarkus.test.QuarkusExtensionTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

public class SharedClaimsPoolTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.failing(
          "quarkus.datasource.jdbc.max-size to at least 16",
          "quarkus.datasource.jdbc.max-size=15\nincumbent.claims-data-source=<default>\nincumbent.jobs.max-concurrent-runs=10");

  @Test
  void failsTheStart() {}
}
