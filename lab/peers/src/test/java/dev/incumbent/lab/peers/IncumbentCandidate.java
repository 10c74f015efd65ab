package dev.incumbent.lab.peers;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.lab.harness.BusyClients;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.IntFunction;

/**
 * An Incumbent candidate on any coordinator, with that coordinator's default TTL. It also runs on a
 * {@link Baseline}.
 */
final class IncumbentCandidate implements LeaderTask {
  /** The system property that turns shared renewals on. */
  static final String SHARED_RENEWALS = "sharedRenewals";

  private final PeerCommands commands;
  private volatile boolean keepRunning = true;

  private IncumbentCandidate(PeerCommands commands) {
    this.commands = commands;
  }

  /**
   * Takes the coordinator's URI, the candidate's name, the election, and optionally the total
   * number of elections to join. It does no work in the others.
   */
  public static void main(String[] args) {
    IncumbentCandidate candidate = new IncumbentCandidate(PeerCommands.fromStdin());
    CampaignConfig campaign =
        CampaignConfig.of(new ElectionName(args[2]), new CandidateName(args[1])).build();
    ClientConfig client = ClientConfig.of(args[1]).withDefaultTtl(Coordinators.defaultTtl(args[0]));
    if (Boolean.getBoolean(SHARED_RENEWALS)) {
      client = client.withSharedRenewals();
    }
    try (Coordinator coordinator = Coordinators.connect(args[0], client)) {
      for (int i = 1; args.length > 3 && i < Integer.parseInt(args[3]); i++) {
        ElectionName other = new ElectionName(args[2] + "-" + i);
        var _ =
            coordinator.campaign(
                CampaignConfig.of(other, new CandidateName(args[1])).build(),
                leadership -> leadership.stopSignal().await());
      }
      while (candidate.keepRunning) {
        var _ = coordinator.campaign(campaign, candidate).finished().toCompletableFuture().join();
      }
    }
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    long electedNanos = System.nanoTime();
    var _ = leadership.stopSignal().asStage().thenAccept(_ -> commands.onLost(System.nanoTime()));
    IntFunction<BusyClients.Work> validityCheck = _ -> () -> requireValid(leadership);
    keepRunning =
        commands.lead(leadership.token().value(), electedNanos, Map.of("write", validityCheck));
  }

  /** The check that an application makes before it acts. */
  private static void requireValid(Leadership leadership) {
    try {
      leadership.requireValid();
    } catch (LeadershipLostException e) {
      throw new CancellationException(e.getMessage());
    }
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    commands.released(leadership.token().value());
  }
}
