package dev.incumbent.kit.coordinator;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A candidate that records what happens to it.
 *
 * <p>Threads: called by the coordinator's threads, read by the check's thread.
 */
final class Contender implements LeaderTask {
  /** The work that the candidate runs while it leads. */
  @FunctionalInterface
  interface Work {
    void run(Leadership leadership) throws Exception;
  }

  /** Runs until the stop signal is set. */
  static final Work UNTIL_STOPPED = leadership -> leadership.stopSignal().await();

  /** Returns immediately. */
  static final Work NONE = _ -> {};

  /** A call of {@code onJeopardy} or {@code onSafe}. */
  enum Notification {
    JEOPARDY,
    SAFE
  }

  /** The arguments of one call of {@code ended}. */
  record End(Leadership leadership, EndReason reason) {}

  private final CandidateName name;
  private final List<String> journal;
  private final Work work;
  private final List<Leadership> led = new CopyOnWriteArrayList<>();
  private final List<Leadership> returned = new CopyOnWriteArrayList<>();
  private final List<End> ends = new CopyOnWriteArrayList<>();
  private final List<Notification> notifications = new CopyOnWriteArrayList<>();
  private volatile Runnable inJeopardy = () -> {};

  /**
   * Creates a candidate that logs its events to a journal, which other candidates may share.
   *
   * @param journal must be thread-safe
   */
  Contender(String name, List<String> journal, Work work) {
    this.name = new CandidateName(name);
    this.journal = journal;
    this.work = work;
  }

  @Override
  public void lead(Leadership leadership) throws Exception {
    journal.add(name + " leads with " + leadership.token());
    led.add(leadership);
    try {
      work.run(leadership);
    } finally {
      journal.add(name + " returns with " + leadership.token());
      returned.add(leadership);
    }
  }

  @Override
  public void onJeopardy(Leadership leadership) {
    notifications.add(Notification.JEOPARDY);
    inJeopardy.run();
  }

  @Override
  public void onSafe(Leadership leadership) {
    notifications.add(Notification.SAFE);
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    journal.add(name + " ended with " + leadership.token());
    ends.add(new End(leadership, reason));
  }

  /** Sets a callback that runs inside {@code onJeopardy}. */
  Contender inJeopardy(Runnable callback) {
    inJeopardy = callback;
    return this;
  }

  List<Notification> notifications() {
    return notifications;
  }

  CandidateName name() {
    return name;
  }

  /** Returns the leaderships whose work has started. */
  List<Leadership> led() {
    return led;
  }

  /** Returns the leaderships whose work has returned. */
  List<Leadership> returned() {
    return returned;
  }

  List<End> ends() {
    return ends;
  }
}
