package dev.incumbent.lab.faults.process;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.lab.harness.LedgerTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * The leader that increments the counter in PostgreSQL. It tells the fence that its lease has much
 * time left, whatever it has: the fence's row alone decides (S-3). It writes once more after it was
 * told to stop.
 */
final class LedgerTask implements LeaderTask {
  static final ElectionName ELECTION = new ElectionName("ledger");

  private static final Duration UNLOOKED_AT = Duration.ofMinutes(1);
  private static final long PAUSE_MILLIS = 50;

  private final String process;
  private final LedgerTable ledger;
  private final CollectorLine line;
  private final LeaderTaskBase leading;
  private long count;

  LedgerTask(String process, LedgerTable ledger, CollectorLine line) {
    this.process = process;
    this.ledger = ledger;
    this.line = line;
    this.leading = new LeaderTaskBase(ELECTION, line, PAUSE_MILLIS);
  }

  CampaignConfig campaign(CandidateName candidate) {
    return CampaignConfig.of(ELECTION, candidate)
        .fencedBy(new ToldFence(ledger.fence(), LedgerTable.STORAGE, line))
        .build();
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    leading.lead(leadership, this::book);
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    leading.ended(leadership);
  }

  private void book(Leadership leadership) {
    count++;
    String value = process + "#" + count;
    long call = line.nextCall();
    line.tell("call", call, LedgerTable.STORAGE, ELECTION, leadership.token(), value);
    FencedWriter writer =
        new FencedWriter(
            leadership.space(), leadership.token(), leadership.grant(), () -> UNLOOKED_AT);
    try (Connection connection = ledger.open()) {
      ledger.fence().check(connection, writer);
      LedgerTable.increment(connection, leadership.token().value(), value);
      connection.commit();
      line.tell("done", call, "OK", "-");
    } catch (SQLException e) {
      line.tell("done", call, "UNKNOWN", "-");
    } catch (IncumbentException e) {
      line.tell("done", call, e.code().surelyNotApplied() ? "REFUSED" : "UNKNOWN", "-");
    }
  }
}
