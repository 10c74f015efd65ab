package dev.incumbent.spring.internal.leader;

import dev.incumbent.LeadershipListener;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.internal.EndLog;
import dev.incumbent.spring.LeaderOnly;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.regex.Pattern;

/**
 * Logs one line when this replica starts leading an election, and one when it stops. The elections
 * of jobs and shards are many and change routinely, so only their unclean ends are logged at INFO.
 */
public final class LeadershipLog implements LeadershipListener, EndLog {
  private static final Logger LOG = System.getLogger(LeaderOnly.class.getName());
  private static final Pattern ROUTINE = Pattern.compile("job/.+|.+/(shard|member)/\\d+");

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
    return ROUTINE.matcher(leadership.election().value()).matches() ? Level.DEBUG : Level.INFO;
  }
}
