package dev.incumbent.lab.faults.process;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.lab.harness.LedgerTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * The leader that increments the counter in PostgreSQL. It always reports a long remaining lease to
 * the fence, so only the fence's row protects the data (S-3). It writes once more after its stop
 * signal.
 */
final class LedgerTask implements LeaderTask {
  static final ElectionName ELECTION = new ElectionName("ledger");

  private static final Duration PRETENDED_LEASE = Duration.ofMinutes(1);
  private static final long PAUSE_MILLIS = 50;

  private final String process;
  private final LedgerTable ledger;
  private final RecorderChannel channel;
  private final WriteLoop writeLoop;
  private long count;

  LedgerTask(String process, LedgerTable ledger, RecorderChannel channel) {
    this.process = process;
    this.ledger = ledger;
    this.channel = channel;
    this.writeLoop = new WriteLoop(ELECTION, channel, PAUSE_MILLIS);
  }

  CampaignConfig campaign(CandidateName candidate) {
    return CampaignConfig.of(ELECTION, candidate)
        .fencedBy(new ReportingFence(ledger.fence(), LedgerTable.STORAGE, channel))
        .revocation(Revocation.ON_SUSPICION) // so that leaders overlap, which tests the fence
        .build();
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    writeLoop.lead(leadership, this::increment);
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    writeLoop.ended(leadership);
  }

  private void increment(Leadership leadership) {
    count++;
    String value = process + "#" + count;
    long call = channel.nextCall();
    channel.report("call", call, LedgerTable.STORAGE, ELECTION, leadership.token(), value);
    FencedWriter writer =
        new FencedWriter(
            leadership.space(), leadership.token(), leadership.grant(), () -> PRETENDED_LEASE);
    try (Connection connection = ledger.open()) {
      ledger.fence().check(connection, writer);
      LedgerTable.increment(connection, leadership.token().value(), value);
      connection.commit();
      channel.report("done", call, "OK", "-");
    } catch (SQLException _) {
      channel.report("done", call, "UNKNOWN", "-");
    } catch (IncumbentException e) {
      channel.report("done", call, e.code().surelyNotApplied() ? "REFUSED" : "UNKNOWN", "-");
    }
  }
}
