package shop;

import dev.incumbent.fence.jdbc.FencedDataSource;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The application produces a fence of its own, beside that of the module. */
public class SecondFenceTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.failing("IncumbentBeans produces a FencedDataSource", "");

  @Test
  void failsTheStart() {}

  @Singleton
  public static class IncumbentBeans {
    @Produces
    @Singleton
    @Typed(FencedDataSource.class)
    FencedDataSource database(DataSource pool) {
      return FencedDataSource.of(pool);
    }

    void stop(@Observes Shutdown event, FencedDataSource database) {}
  }
}
