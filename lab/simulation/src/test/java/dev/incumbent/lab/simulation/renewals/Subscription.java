package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.Fault.Kind;
import dev.incumbent.lab.simulation.renewals.Plan.Notifications;
import dev.incumbent.lab.simulation.renewals.port.Replica;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One process's notifications. Names arrive in order, and so do the carried records of its watched
 * keys, but neither stream waits for the other.
 */
final class Subscription implements VersionedStore.Listener {
  private static final int LOSSY_ONE_IN = 30;

  private final Link link;
  private final Notifications mode;
  private final Consumer<Version> onCarried;
  private final TreeSet<String> wanted = new TreeSet<>();
  private final TreeSet<String> watched = new TreeSet<>();
  private final TreeMap<String, Long> lostNanos = new TreeMap<>();
  private final boolean reportsLosses;

  /** By record and the time of its loss, when the notification of that arrives. */
  private final TreeMap<String, TreeMap<Long, Long>> lossArrivals = new TreeMap<>();

  private long lastNameNanos;
  private long lastCarriedNanos;
  private boolean subscribed;
  private long restarts;

  /**
   * @param reportsLosses whether it reports a record that is deleted, or replaced by an old one
   * @param onCarried is told of each carried record after the replica has handled it
   */
  Subscription(Link link, Notifications mode, boolean reportsLosses, Consumer<Version> onCarried) {
    this.link = link;
    this.mode = mode;
    this.reportsLosses = reportsLosses;
    this.onCarried = onCarried;
  }

  /** Loses every notification for that long, and then reports a new subscription. */
  void restart(long millis) {
    subscribed = false;
    long restart = ++restarts;
    breakWatches(millis);
    link.scheduler.after(
        millis * Scheduler.MILLI,
        () -> {
          if (restart == restarts && (mode == Notifications.ON || mode == Notifications.LOSSY)) {
            subscribed = true;
            sendInOrder(Replica::onSubscribed);
          }
        });
  }

  void watch(String name, boolean on) {
    if (on) {
      wanted.add(name);
      link.scheduler.at(link.arrivalNanos(), () -> startWatch(name));
    } else {
      wanted.remove(name);
      endWatch(name);
    }
  }

  private void startWatch(String name) {
    if (wanted.contains(name)) {
      watched.add(name);
    }
  }

  private void endWatch(String name) {
    if (watched.remove(name)) {
      sendInOrder(it -> it.onChanged(name));
    }
  }

  void breakWatches(long millis) {
    for (String name : List.copyOf(watched)) {
      endWatch(name);
      link.scheduler.after(millis * Scheduler.MILLI, () -> startWatch(name));
    }
  }

  boolean isSubscribed() {
    return subscribed;
  }

  /** Whether a notification of that record was lost since then, without any report of that. */
  boolean lostUnnoticed(String name, long sinceNanos) {
    return lostNanos.getOrDefault(name, -1L) >= sinceNanos;
  }

  @Override
  public void onWrite(Version before, Version after, boolean quiet) {
    if (!subscribed || quiet) {
      return;
    }
    if ((mode == Notifications.LOSSY && link.random.index(LOSSY_ONE_IN) == 0)
        || (link.impairments.has(Kind.NOTIFICATIONS_LOST)
            && !after.name.startsWith(Version.HEARTBEATS))) {
      lostNanos.put(after.name, link.scheduler.now());
      link.trace(() -> "misses the notification of " + after.name);
    } else if (watched.contains(after.name) && !link.hides(after.name)) {
      carry(after, link.store.server());
    } else {
      sendInOrder(it -> it.onChanged(after.name));
    }
  }

  /** Such a notification is lost only with the subscription. */
  @Override
  public void onRollback(List<Version> restored, VersionedStore.Rollback kind) {
    if (reportsLosses && kind == VersionedStore.Rollback.ONE_RECORD) {
      String name = restored.getFirst().name;
      if (subscribed) {
        sendInOrder(it -> it.onChanged(name));
      }
      lossArrivals
          .computeIfAbsent(name, _ -> new TreeMap<>())
          .put(link.scheduler.now(), subscribed ? lastNameNanos : Long.MAX_VALUE);
    }
  }

  /**
   * When the notification of that loss arrives. If it is late, so are the echoes of the heartbeats,
   * which stops the chain within a few renewals.
   */
  long noticeNanos(String name, long lostNanos, long ttlNanos) {
    long arrival =
        lossArrivals.getOrDefault(name, new TreeMap<>()).getOrDefault(lostNanos, lostNanos);
    return Math.min(arrival, lostNanos + ttlNanos * 3 / 5);
  }

  private void carry(Version version, String server) {
    lastCarriedNanos = Math.max(lastCarriedNanos, arrivalNanos());
    link.deliver(
        lastCarriedNanos,
        () -> {
          if (watched.contains(version.name)) {
            link.trace(() -> "is sent " + version);
            link.replica().onCarried(version.name, version.row.orElseThrow(), server);
            onCarried.accept(version);
          }
        });
  }

  private void sendInOrder(Consumer<Replica> event) {
    lastNameNanos = Math.max(lastNameNanos, arrivalNanos());
    link.deliver(lastNameNanos, () -> event.accept(link.replica()));
  }

  private long arrivalNanos() {
    return Math.max(link.arrivalNanos(), link.impairments.until(Kind.NOTIFICATIONS_DELAYED));
  }
}
