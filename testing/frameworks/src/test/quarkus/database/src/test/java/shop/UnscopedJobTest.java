package shop;

import dev.incumbent.quarkus.ClusterJob;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.control.ActivateRequestContext;
import jakarta.inject.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Neither of the class's annotations makes it a bean. */
public class UnscopedJobTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.failing("the class is not a bean", "");

  @Test
  void failsTheStart() {}

  @Named
  @ActivateRequestContext
  public static class Mail {
    @ClusterJob(name = "mail", cron = "@daily")
    void send() {}
  }
}
