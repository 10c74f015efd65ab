package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.inject.Inject;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A replica that does not campaign, of an application that has been renamed. */
public class StagingTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of(
          """
          incumbent.campaign=false
          incumbent.jobs.takes-over-from=blog,old-shop
          """);

  @Inject Incumbent incumbent;
  @Inject Jobs jobs;

  @Test
  void takesOverAJobInCodeAndRunsItOnlyAfterJoining() {
    JobDefinition mail = JobDefinition.onRequest("mail");
    try (Jobs old = Jobs.builder(incumbent, jobs.dataSource()).application("old-shop").build()) {
      old.schedule(mail, run -> {});
    }
    jobs.schedule(mail, run -> {});
    assertThatThrownBy(() -> JobTester.run(jobs, "mail", Instant.EPOCH))
        .hasMessageContaining("drained");

    jobs.join();

    assertThat(JobTester.run(jobs, "mail", Instant.EPOCH).attempts()).isOne();
  }
}
