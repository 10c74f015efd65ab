package dev.incumbent.lab.faults.process;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import java.util.List;
import java.util.stream.IntStream;

/** One of many elections that share a session. Its leader only waits for the stop signal. */
record ManyElectionsTask(ElectionName election, RecorderChannel channel) implements LeaderTask {
  static final List<ElectionName> ELECTIONS =
      IntStream.rangeClosed(1, 8).mapToObj(n -> new ElectionName("many-" + n)).toList();

  CampaignConfig campaign(CandidateName candidate) {
    return CampaignConfig.of(election, candidate).build();
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    channel.report("elected", election, leadership.token());
    leadership.stopSignal().await();
    channel.report("stop", election, leadership.token());
    channel.report("returned", election, leadership.token());
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    channel.report("ended", election, leadership.token());
  }
}
