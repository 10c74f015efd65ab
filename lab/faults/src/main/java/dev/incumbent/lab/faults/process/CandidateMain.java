package dev.incumbent.lab.faults.process;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * A candidate's process: {@code URI NAME PROCESS TTL_MILLIS [DATABASE]}. It shuts down cleanly on
 * the command {@code end}.
 */
public final class CandidateMain {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final PendingEnds ENDS = new PendingEnds();

  private CandidateMain() {}

  public static void main(String[] args) throws InterruptedException {
    LeaseTimings timings = LeaseTimings.ofTtl(Duration.ofMillis(Long.parseLong(args[3])));
    RecorderChannel channel = new RecorderChannel();
    new ClockReporter(channel).start();
    CandidateName candidate = new CandidateName(args[1]);
    Coordinator coordinator =
        Coordinators.connect(
            args[0], new ClientConfig(timings, args[2], Optional.of(CALL_TIMEOUT)));
    joinElections(coordinator, candidate, args[2], channel);
    if (args.length > 4) {
      LedgerTask ledgerTask = new LedgerTask(args[2], WitnessMain.ledger(args[4]), channel);
      campaign(coordinator, ledgerTask.campaign(candidate), ledgerTask);
    }
    var _ = coordinator.elections().observe(List.of(), new EventWatcher(channel));
    new CounterReader(coordinator.store(), channel).start();
    while (!channel.nextCommand().equals("end")) {
      // A candidate has no other commands.
    }
    coordinator.close();
    ENDS.await(CALL_TIMEOUT);
    channel.report("closed");
    Runtime.getRuntime().halt(0);
  }

  /** Campaigns in all elections, and reads the registers whether or not it leads. */
  private static void joinElections(
      Coordinator coordinator, CandidateName candidate, String process, RecorderChannel channel) {
    CounterTask counterTask = new CounterTask(process, coordinator.store(), channel);
    campaign(coordinator, counterTask.campaign(candidate), counterTask);
    campaign(coordinator, ValidityTask.campaign(candidate), new ValidityTask(channel));
    RegisterTask registerTask = new RegisterTask(process, coordinator.store(), channel);
    campaign(coordinator, registerTask.campaign(candidate), registerTask);
    registerTask.startReading();
    for (ElectionName election : ManyElectionsTask.ELECTIONS) {
      ManyElectionsTask task = new ManyElectionsTask(election, channel);
      campaign(coordinator, task.campaign(candidate), task);
    }
  }

  /** Campaigns again whenever the candidacy finishes, until it fails or the client is closed. */
  private static void campaign(Coordinator coordinator, CampaignConfig config, LeaderTask task) {
    Thread thread =
        new Thread(
            () -> {
              while (true) {
                try {
                  var _ =
                      coordinator
                          .campaign(config, ENDS.track(task))
                          .finished()
                          .toCompletableFuture()
                          .join();
                } catch (CompletionException | IllegalStateException _) {
                  return;
                }
              }
            },
            "faults-campaign-" + config.election());
    thread.setDaemon(true);
    thread.start();
  }
}
