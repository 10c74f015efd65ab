package dev.incumbent.spring;

import dev.incumbent.LeadershipListener;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Locale;

/** Logs one line when this replica starts leading an election, and one when it stops. */
final class LeadershipLog implements LeadershipListener {
  private static final Logger LOG = System.getLogger(LeaderOnly.class.getName());

  @Override
  public void started(Leadership leadership) {
    LOG.log(Level.INFO, "Started leading " + describe(leadership));
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    String why = reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    LOG.log(Level.INFO, "Stopped leading " + describe(leadership) + ": " + why);
  }

  private static String describe(Leadership leadership) {
    return "election '"
        + leadership.election().value()
        + "' as "
        + leadership.candidate().value()
        + " with token "
        + leadership.token().value();
  }
}
