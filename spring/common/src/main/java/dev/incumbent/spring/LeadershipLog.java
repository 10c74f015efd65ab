package dev.incumbent.spring;

import dev.incumbent.LeadershipListener;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Logs one line when this replica starts leading an election, and one when it stops. The elections
 * of jobs and shards are many and change routinely, so only their unclean ends are logged at INFO.
 */
final class LeadershipLog implements LeadershipListener {
  private static final Logger LOG = System.getLogger(LeaderOnly.class.getName());
  private static final Pattern ROUTINE = Pattern.compile("job/.+|.+/(shard|member)/\\d+");

  @Override
  public void started(Leadership leadership) {
    LOG.log(level(leadership), "Started leading " + describe(leadership));
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    String why = reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    LOG.log(
        reason.clean() ? level(leadership) : Level.INFO,
        "Stopped leading " + describe(leadership) + ": " + why);
  }

  private static Level level(Leadership leadership) {
    return ROUTINE.matcher(leadership.election().value()).matches() ? Level.DEBUG : Level.INFO;
  }

  private static String describe(Leadership leadership) {
    long token = leadership.token().value();
    return "election '%s' as %s with token %s"
        .formatted(leadership.election().value(), leadership.candidate().value(), token);
  }
}
