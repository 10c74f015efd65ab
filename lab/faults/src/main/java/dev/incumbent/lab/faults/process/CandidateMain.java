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
 * A candidate's process: {@code URI NAME PROCESS TTL_MILLIS [DATABASE]}; it ends in order when told
 * {@code end}.
 */
public final class CandidateMain {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

  private CandidateMain() {}

  public static void main(String[] args) throws InterruptedException {
    LeaseTimings timings = LeaseTimings.ofTtl(Duration.ofMillis(Long.parseLong(args[3])));
    CollectorLine line = new CollectorLine();
    new ClockReporter(line).start();
    CandidateName candidate = new CandidateName(args[1]);
    Coordinator coordinator =
        Coordinators.connect(
            args[0], new ClientConfig(timings, args[2], Optional.of(CALL_TIMEOUT)));
    stand(coordinator, candidate, args[2], line);
    if (args.length > 4) {
      LedgerTask ledgerTask = new LedgerTask(args[2], WitnessMain.ledger(args[4]), line);
      campaign(coordinator, ledgerTask.campaign(candidate), ledgerTask);
    }
    var unused = coordinator.elections().observe(List.of(), new EventWatcher(line));
    new CounterReader(coordinator.store(), line).start();
    while (!line.order().equals("end")) {
      // Nothing else is asked of a candidate.
    }
    coordinator.close();
    line.tell("closed");
    Runtime.getRuntime().halt(0);
  }

  /** Stands in all elections, and reads the registers whoever leads. */
  private static void stand(
      Coordinator coordinator, CandidateName candidate, String process, CollectorLine line) {
    CounterTask counting = new CounterTask(process, coordinator.store(), line);
    campaign(coordinator, counting.campaign(candidate), counting);
    campaign(coordinator, ValidityTask.campaign(candidate), new ValidityTask(line));
    RegisterTask registering = new RegisterTask(process, coordinator.store(), line);
    campaign(coordinator, registering.campaign(candidate), registering);
    registering.startReading();
    for (ElectionName election : ManyElectionsTask.ELECTIONS) {
      ManyElectionsTask standing = new ManyElectionsTask(election, line);
      campaign(coordinator, standing.campaign(candidate), standing);
    }
  }

  /** Campaigns for good: a candidacy that is finished by anything but the end is begun again. */
  private static void campaign(Coordinator coordinator, CampaignConfig config, LeaderTask task) {
    Thread thread =
        new Thread(
            () -> {
              while (true) {
                try {
                  var unused =
                      coordinator.campaign(config, task).finished().toCompletableFuture().join();
                } catch (CompletionException | IllegalStateException e) {
                  return;
                }
              }
            },
            "faults-campaign-" + config.election());
    thread.setDaemon(true);
    thread.start();
  }
}
