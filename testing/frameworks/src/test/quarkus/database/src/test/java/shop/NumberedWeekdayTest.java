package shop;

import dev.incumbent.quarkus.ClusterJob;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

public class NumberedWeekdayTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.failing(
          "Reports.send(): The weekdays '2-6' of '0 0 4 ? * 2-6' are TUE-SAT in a job, but MON-FRI",
          "shop.cron=0 0 4 ? * 2-6");

  @Test
  void failsTheStart() {}

  @ApplicationScoped
  public static class Reports {
    @ClusterJob(name = "reports", cron = "${shop.cron}")
    void send() {}
  }
}
