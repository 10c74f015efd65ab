package dev.incumbent.spring.internal.leader;

import dev.incumbent.LeadershipListener;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.internal.EndLog;
import dev.incumbent.spring.LeaderOnly;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * Logs one line when this replica starts leading an election, and one when it stops. The elections
 * of jobs and shards are many and change routinely, so only their unclean ends are logged at INFO.
 */
public final class LeadershipLog implements LeadershipListener, EndLog {
  private static final Logger LOG = System.getLogger(LeaderOnly.class.getName());

  @Override
  public void started(Leadership leadership) {
    LOG.log(level(leadership), "Started leading " + EndLog.describe(leadership));
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    LOG.log(
        reason.clean() ? level(leadership) : Level.INFO, EndLog.describeEnd(leadership, reason));
  }

  private static Level level(Leadership leadership) {
    ElectionKind kind = ElectionKind.of(leadership.election());
    return kind.isJob() || kind.findShardGroup().isPresent() ? Level.DEBUG : Level.INFO;
  }
}
