package shop;

import io.quarkus.test.QuarkusExtensionTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

public class LateDataSourceTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.failing(
              "Data source 'orders' is not fenced, because the application was built without",
              "quarkus.datasource.orders.db-kind=h2\nquarkus.datasource.orders.jdbc.url=jdbc:h2:mem:late")
          .overrideRuntimeConfigKey("incumbent.data-source", "orders");

  @Test
  void failsTheStart() {}
}
