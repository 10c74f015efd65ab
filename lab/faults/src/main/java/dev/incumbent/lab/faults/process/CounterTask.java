package dev.incumbent.lab.faults.process;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.IncumbentException;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;

/**
 * The leader of the fenced counter. It increments the counter without ever checking its lease, and
 * writes once more after its stop signal, so only the store's fence protects the data (S-3).
 */
final class CounterTask implements LeaderTask {
  static final ElectionName ELECTION = new ElectionName("counter");
  static final String KEY = "faults/counter";
  static final String STORAGE = "key-value";

  private static final long PAUSE_MILLIS = 20;

  private final String process;
  private final FencedStore store;
  private final RecorderChannel channel;
  private final WriteLoop writeLoop;
  private long count;

  CounterTask(String process, FencedStore store, RecorderChannel channel) {
    this.process = process;
    this.store = store;
    this.channel = channel;
    this.writeLoop = new WriteLoop(ELECTION, channel, PAUSE_MILLIS);
  }

  CampaignConfig campaign(CandidateName candidate) {
    return CampaignConfig.of(ELECTION, candidate)
        .fencedBy(new ReportingFence(store.asFence(), STORAGE, channel))
        .revocation(Revocation.ON_SUSPICION) // so that leaders overlap, which tests the fence
        .build();
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    writeLoop.lead(leadership, this::put);
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    writeLoop.ended(leadership);
  }

  private void put(Leadership leadership) {
    count++;
    String value = process + "#" + count;
    long call = channel.nextCall();
    channel.report("call", call, STORAGE, ELECTION, leadership.token(), value);
    try {
      long version =
          store
              .put(FencedStore.Writer.of(leadership), KEY, Bytes.utf8(value), OptionalLong.empty())
              .join();
      channel.report("done", call, "OK", version);
    } catch (CompletionException e) {
      boolean notApplied =
          e.getCause() instanceof IncumbentException refusal && refusal.code().surelyNotApplied();
      channel.report("done", call, notApplied ? "REFUSED" : "UNKNOWN", "-");
    }
  }
}
