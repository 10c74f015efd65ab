package dev.incumbent.lab.faults.process;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionException;

/**
 * Requests handovers periodically, regardless of faults, in the unfenced election, the register
 * election, the many-elections workload and the command's election. A request that is rejected or
 * gets no response is not retried.
 */
record HandoverRequester(
    RecorderChannel channel,
    Elections elections,
    List<CandidateName> candidates,
    List<CandidateName> runners) {
  private static final ElectionName COMMAND = new ElectionName("command");
  private static final long PAUSE_MILLIS = 1_500;

  /** Starts a thread that requests handovers until the process exits. */
  void start() {
    Thread requester = new Thread(this::requestLoop, "faults-handovers");
    requester.setDaemon(true);
    requester.start();
  }

  private void requestLoop() {
    Random random = new Random();
    List<ElectionName> all =
        new ArrayList<>(List.of(ValidityTask.ELECTION, RegisterTask.ELECTION, COMMAND));
    all.addAll(ManyElectionsTask.ELECTIONS);
    try {
      while (true) {
        Thread.sleep(PAUSE_MILLIS);
        ElectionName election = randomOf(all, random);
        request(election, randomOf(election.equals(COMMAND) ? runners : candidates, random));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void request(ElectionName election, CandidateName to) {
    channel.report("handing-over", election);
    try {
      var _ = elections.requestHandover(election, to).join();
    } catch (CompletionException _) {
      // The election is vacant, the candidate is not in it, or the coordinator is unavailable. The
      // next request may succeed.
    }
  }

  private static <T> T randomOf(List<T> list, Random random) {
    return list.get(random.nextInt(list.size()));
  }
}
