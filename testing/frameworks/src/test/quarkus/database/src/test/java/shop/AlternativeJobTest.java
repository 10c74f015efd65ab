package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.quarkus.ClusterJob;
import io.quarkus.arc.Unremovable;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Subclasses that replace a job's bean, as with {@code @Mock}. Quarkus removes one original. */
public class AlternativeJobTest {
  @RegisterExtension static final QuarkusExtensionTest APPLICATION = Applications.of("");

  private static final List<Object> RAN = new CopyOnWriteArrayList<>();

  @Inject Jobs jobs;

  @Test
  void runsEachJobOnTheAlternative() {
    JobTester.run(jobs, "mail", Instant.EPOCH);
    JobTester.run(jobs, "bill", Instant.EPOCH);

    assertThat(RAN).hasSize(2);
    assertThat(RAN.get(0)).isInstanceOf(MockMail.class);
    assertThat(RAN.get(1)).isInstanceOf(MockBill.class);
  }

  @ApplicationScoped
  public static class Mail {
    @ClusterJob(name = "mail", cron = "-")
    void send() {
      RAN.add(this);
    }
  }

  @ApplicationScoped
  @Unremovable
  public static class Bill {
    @ClusterJob(name = "bill", cron = "-")
    void send() {
      RAN.add(this);
    }
  }

  @ApplicationScoped
  @Alternative
  @Priority(1)
  public static class MockMail extends Mail {}

  @ApplicationScoped
  @Alternative
  @Priority(1)
  public static class MockBill extends Bill {}
}
