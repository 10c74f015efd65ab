package dev.incumbent.lab.peers;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.util.concurrent.atomic.AtomicInteger;

/** {@link IdleReplicas} with Incumbent. It also runs on an earlier release's classes. */
record IdleIncumbent(Coordinator coordinator, String name) implements IdleReplicas.Replica {
  /** Takes the coordinator's URI, and whether to leave shared renewals at their default. */
  public static void main(String[] args) throws Exception {
    AtomicInteger replicas = new AtomicInteger();
    IdleReplicas.run(() -> {
      String name = "replica-" + replicas.incrementAndGet();
      ClientConfig config = ClientConfig.of(name);
      if (!Boolean.parseBoolean(args[1])) {
        config = config.withSharedRenewals(false);
      }
      return new IdleIncumbent(Coordinators.connect(args[0], config), name);
    });
  }

  @Override
  public void campaign(String election, Runnable elected) {
    var config = CampaignConfig.of(new ElectionName(election), new CandidateName(name)).build();
    LeaderTask task =
        leadership -> {
          elected.run();
          leadership.stopSignal().await();
        };
    var _ =
        coordinator
            .campaign(config, task)
            .finished()
            .thenRunAsync(() -> campaign(election, elected));
  }
}
