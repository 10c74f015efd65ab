package dev.incumbent.lab.peers;

import dev.incumbent.lab.harness.StdinCommands;
import java.util.Optional;
import java.util.function.Function;

/**
 * Executes the driver's commands in a process that campaigns in many elections: {@code campaign
 * COUNT PREFIX}, {@code await} (report when it is a candidate in all), {@code leave} and {@code
 * end}.
 */
final class MassCommands {
  /** The candidacies in the elections with one prefix. */
  interface Campaign {
    /** Starts campaigning. */
    void start() throws Exception;

    /** Returns when the process is a candidate or the leader in every election. */
    void awaitCampaigning() throws Exception;

    /** Releases all leaderships. */
    void leave() throws Exception;
  }

  private final Function<MassReporter, Campaign> factory;
  private Optional<MassReporter> reporter = Optional.empty();
  private Optional<Campaign> campaign = Optional.empty();

  private MassCommands(Function<MassReporter, Campaign> factory) {
    this.factory = factory;
  }

  /** Executes commands from stdin until {@code end}. */
  static void read(Function<MassReporter, Campaign> factory) throws Exception {
    StdinCommands.read(new MassCommands(factory)::execute);
  }

  private void execute(String[] command) throws Exception {
    switch (command[0]) {
      case "campaign" -> campaign(new MassReporter(Integer.parseInt(command[1]), command[2]));
      case "await" -> {
        campaign.orElseThrow().awaitCampaigning();
        reporter.orElseThrow().printEvent("standing");
      }
      case "leave" -> {
        campaign.orElseThrow().leave();
        reporter.orElseThrow().allReleased();
      }
      default -> throw StdinCommands.unknown(command[0]);
    }
  }

  private void campaign(MassReporter newReporter) throws Exception {
    reporter = Optional.of(newReporter);
    campaign = Optional.of(factory.apply(newReporter));
    newReporter.printEvent("begun");
    campaign.get().start();
  }
}
