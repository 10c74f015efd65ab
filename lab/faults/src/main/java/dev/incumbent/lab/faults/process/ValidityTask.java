package dev.incumbent.lab.faults.process;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;

/** The leader without a fence. It repeatedly checks whether its leadership is valid (S-2). */
final class ValidityTask implements LeaderTask {
  static final ElectionName ELECTION = new ElectionName("lease");

  private static final long PAUSE_MILLIS = 30;

  private final RecorderChannel channel;

  ValidityTask(RecorderChannel channel) {
    this.channel = channel;
  }

  static CampaignConfig campaign(CandidateName candidate) {
    return CampaignConfig.of(ELECTION, candidate).build();
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    channel.report("elected", ELECTION, leadership.token());
    while (leadership.stopSignal().cause().isEmpty()) {
      checkValidity(leadership);
      Thread.sleep(PAUSE_MILLIS);
    }
    channel.report("stop", ELECTION, leadership.token());
    checkValidity(leadership);
    channel.report("returned", ELECTION, leadership.token());
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    channel.report("ended", ELECTION, leadership.token());
  }

  private void checkValidity(Leadership leadership) {
    long call = channel.nextCall();
    channel.report("asking", call, ELECTION, leadership.token());
    channel.report(leadership.remaining().isZero() ? "invalid" : "valid", call);
  }
}
