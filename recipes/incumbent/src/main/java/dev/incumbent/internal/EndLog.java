package dev.incumbent.internal;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.ElectionKind;
import java.util.Locale;

/**
 * Logs the end of a leadership. A listener that implements this interface logs every end itself, so
 * its {@code Incumbent} logs none. A lock's loss is not logged, because its caller gets an
 * exception.
 */
public interface EndLog {
  /**
   * Logs an unclean end, which includes that of a live leader that was confirmed dead. Hundreds of
   * shards can end at once, so only the end of their member's slot is a warning. The logger is
   * separate, because the agent reports its jobs' losses itself.
   */
  static void logIfUnclean(Leadership leadership, EndReason reason) {
    if (!reason.clean() || reason == EndReason.CONFIRMED_DEAD) {
      var level = ElectionKind.of(leadership.election()).isShard() ? INFO : WARNING;
      System.getLogger("dev.incumbent.losses").log(level, describeEnd(leadership, reason));
    }
  }

  static String describeEnd(Leadership leadership, EndReason reason) {
    String why = reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return "Stopped leading " + describe(leadership) + ": " + why;
  }

  static String describe(Leadership leadership) {
    return "election '%s' as %s with token %s"
        .formatted(leadership.election(), leadership.candidate(), leadership.token().value());
  }
}
