package shop;

import io.quarkus.arc.Unremovable;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

public class ReplacedFenceTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.failing("ReplacedFenceTest$Rival replaces the fence", "");

  @Test
  void failsTheStart() {}

  @Singleton
  public static class Rival {
    @Produces
    @Alternative
    @Priority(1)
    @Unremovable
    DataSource rival() {
      return new org.h2.jdbcx.JdbcDataSource();
    }
  }
}
