package shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Revocation;
import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A fence alone waits for the lease, so the property must reach the campaign. */
public class OnSuspicionTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.of("incumbent.revocation=on-suspicion");

  @Inject Work work;
  @Inject Incumbent incumbent;

  @Test
  void theLeaderHasTheConfiguredRevocation() {
    assertThat(work.lead()).isEqualTo("led");

    Elections elections = incumbent.coordinator().elections();
    var read = elections.find(new ElectionName("relay"), Freshness.LINEARIZABLE).join();
    assertThat(read.value().orElseThrow().view().holder().orElseThrow().revocation())
        .isEqualTo(Revocation.ON_SUSPICION);
  }

  @ApplicationScoped
  public static class Work {
    @LeaderOnly("relay")
    String lead() {
      return "led";
    }
  }
}
