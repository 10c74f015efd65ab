package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

public class StaticMethodTest {
  private static final String REJECTED = "static method shop.StaticMethodTest$";

  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      new QuarkusExtensionTest()
          .withEmptyApplication()
          .assertException(it ->
              assertThat(it)
                  .hasStackTraceContaining(REJECTED + "Bean.relay()")
                  .hasStackTraceContaining(REJECTED + "Utility.pay()")
                  .hasStackTraceContaining(REJECTED + "Base.invoice()")
                  .hasStackTraceContaining(REJECTED + "Port.send()"));

  @Test
  void failsTheBuild() {}

  @ApplicationScoped
  public static class Bean {
    @LeaderOnly("relay")
    static void relay() {}
  }

  public static class Utility {
    @ClusterLock(name = "orders")
    static void pay() {}
  }

  public abstract static class Base {
    @ClusterJob(name = "invoices", cron = "@daily")
    static void invoice() {}
  }

  public interface Port {
    @LeaderOnly("relay")
    static void send() {}
  }
}
