package dev.incumbent;

import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import dev.incumbent.internal.EndLog;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The registered listeners. A failing listener does not affect a leadership.
 *
 * <p>Threads: thread-safe.
 */
final class LeadershipListeners {
  private static final Logger LOG = System.getLogger(Incumbent.class.getName());

  private final List<Subscription> all = new CopyOnWriteArrayList<>();

  /** Has identity, so that a listener that is added twice is notified twice. */
  private static final class Subscription {
    private final LeadershipListener listener;

    Subscription(LeadershipListener listener) {
      this.listener = listener;
    }
  }

  Observation add(LeadershipListener listener) {
    Subscription added = new Subscription(listener);
    all.add(added);
    return () -> all.remove(added);
  }

  void ended(Leadership leadership, EndReason reason) {
    if (all.stream().noneMatch(it -> it.listener instanceof EndLog)) {
      EndLog.logIfUnclean(leadership, reason);
    }
    tell(it -> it.ended(leadership, reason));
  }

  void tell(Consumer<LeadershipListener> event) {
    for (Subscription one : all) {
      try {
        event.accept(one.listener);
      } catch (Throwable t) {
        LOG.log(
            Level.ERROR,
            "leadership listener " + one.listener.getClass().getName() + " threw an exception",
            t);
      }
    }
  }
}
