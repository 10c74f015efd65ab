package dev.incumbent.lab.bench.candidate;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.lab.harness.StdinCommands;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.util.Optional;

/**
 * A process with one client, whose fenced candidate campaigns in many elections. It reports its own
 * pauses ({@link PauseReporter}), and reads these commands from stdin:
 *
 * <ul>
 *   <li>{@code campaign COUNT PREFIX}: campaigns in that many elections, named by the prefix and a
 *       number. Prints {@code begun COUNT NANOS PREFIX} first. When it leads all, prints {@code led
 *       TOKEN NANOS ELECTION} for each, and {@code all COUNT NANOS PREFIX} with the time of the
 *       last.
 *   <li>{@code await}: prints {@code standing COUNT NANOS PREFIX} when the coordinator lists it as
 *       a candidate or the leader in every election.
 *   <li>{@code leave}: leaves all elections. Afterwards prints, for each leadership, {@code left}
 *       with the time its work returned and {@code over} with the time its end was reported, and
 *       then {@code gone COUNT NANOS PREFIX}.
 *   <li>{@code end}, or the end of stdin: exits.
 * </ul>
 */
public final class ManyElectionsCandidate {
  private final Coordinator coordinator;
  private final CandidateName name;
  private Optional<MassCampaign> massCampaign = Optional.empty();

  private ManyElectionsCandidate(Coordinator coordinator, CandidateName name) {
    this.coordinator = coordinator;
    this.name = name;
  }

  /** Takes the coordinator's URI and the candidate's name. */
  public static void main(String[] args) throws Exception {
    PauseReporter.start();
    try (Coordinator coordinator = Coordinators.connect(args[0], ClientConfig.of(args[1]))) {
      ManyElectionsCandidate candidate =
          new ManyElectionsCandidate(coordinator, new CandidateName(args[1]));
      StdinCommands.read(candidate::execute);
      candidate.leave();
    }
  }

  private void execute(String[] command) throws InterruptedException {
    switch (command[0]) {
      case "campaign" -> campaign(Integer.parseInt(command[1]), command[2]);
      case "await" -> massCampaign.orElseThrow().awaitCampaigning(coordinator.elections(), name);
      case "leave" -> leave();
      default -> throw StdinCommands.unknown(command[0]);
    }
  }

  private void campaign(int count, String prefix) {
    MassCampaign started = new MassCampaign(count, prefix);
    massCampaign = Optional.of(started);
    started.printEvent("begun");
    for (int i = 0; i < count; i++) {
      CampaignConfig campaign =
          CampaignConfig.of(new ElectionName(prefix + i), name)
              .fencedBy(coordinator.store().asFence())
              .revocation(Revocation.ON_SUSPICION)
              .build();
      started.add(coordinator.campaign(campaign, started.task()));
    }
  }

  private void leave() throws InterruptedException {
    if (massCampaign.isPresent()) {
      massCampaign.get().leave();
    }
    massCampaign = Optional.empty();
  }
}
