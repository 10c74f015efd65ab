package dev.incumbent.lab.faults.process;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;

/** The leader without a fence: asks its leadership, again and again, whether it is valid (S-2). */
final class ValidityTask implements LeaderTask {
  static final ElectionName ELECTION = new ElectionName("lease");

  private static final long PAUSE_MILLIS = 30;

  private final CollectorLine line;

  ValidityTask(CollectorLine line) {
    this.line = line;
  }

  static CampaignConfig campaign(CandidateName candidate) {
    return CampaignConfig.of(ELECTION, candidate).build();
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    line.tell("elected", ELECTION, leadership.token());
    while (leadership.stopSignal().cause().isEmpty()) {
      ask(leadership);
      Thread.sleep(PAUSE_MILLIS);
    }
    line.tell("stop", ELECTION, leadership.token());
    ask(leadership);
    line.tell("returned", ELECTION, leadership.token());
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    line.tell("ended", ELECTION, leadership.token());
  }

  private void ask(Leadership leadership) {
    long call = line.nextCall();
    line.tell("asking", call, ELECTION, leadership.token());
    line.tell(leadership.remaining().isZero() ? "invalid" : "valid", call);
  }
}
