package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lease.LeaseTimings;
import java.time.Duration;

/**
 * One process of a model. It sees only its own clock and the messages that reach it. All times are
 * milliseconds on that clock.
 *
 * <p>To add an algorithm, extend this class and list it in {@link Algorithm}. Call {@code campaign}
 * and the {@code record…} methods to have the elections drawn. A new {@link FailureMode} runs
 * against every row.
 */
abstract class ModelNode {
  private static final LeaseTimings TIMINGS =
      LeaseTimings.ofTtl(Duration.ofMillis(Testbed.SESSION_MILLIS));

  static final int NODES = Testbed.CANDIDATES;
  static final int MAJORITY = NODES / 2 + 1;
  static final long TIMEOUT_MILLIS = Testbed.SESSION_MILLIS;
  static final long HEARTBEAT_MILLIS = TIMINGS.renewal().toMillis();

  /** How long a holder trusts a lease: the same safety margin as Incumbent's. */
  static final long VALID_MILLIS = TIMINGS.deadlineNanos(0) / Scheduler.MILLI;

  final int id;
  private final ModelTestbed testbed;
  private boolean campaigning;

  ModelNode(ModelTestbed testbed, int id) {
    this.testbed = testbed;
    this.id = id;
  }

  /** Checks the node's timers. It is called every 50 ms while the node runs. */
  void tick() {}

  abstract void receive(int from, Object message);

  final long now() {
    return testbed.machine(id).clock().nanos() / Scheduler.MILLI;
  }

  /** The random part of a timeout, or 0 if the failure has turned randomization off. */
  final long jitter() {
    return testbed.jitterMillis();
  }

  final long randomValue() {
    return testbed.randomValue();
  }

  final void send(int to, Object message) {
    testbed.send(id, to, message);
  }

  /** Sends a message to every other candidate. */
  final void broadcast(Object message) {
    for (int to = 0; to < NODES; to++) {
      if (to != id) {
        send(to, message);
      }
    }
  }

  /** Records the start of a candidacy. The term is 0 if the algorithm's candidates have none. */
  final void campaign(long term) {
    withdraw(Reason.NO_MAJORITY);
    campaigning = true;
    testbed.trace().add(Kind.CAMPAIGNED, id, term);
  }

  /** Records the end of the node's candidacy, if it has one. */
  final void withdraw(Reason reason) {
    if (campaigning) {
      campaigning = false;
      testbed.trace().add(Kind.WITHDREW, id, 0, reason);
    }
  }

  final boolean campaigns() {
    return campaigning;
  }

  final void recordVote(int candidate, long term) {
    testbed.trace().addAnswer(Kind.VOTED, candidate, term, testbed.site(id), Reason.NONE);
  }

  final void recordRejection(int sender, long term, Reason reason) {
    testbed.trace().addAnswer(Kind.MESSAGE_REJECTED, sender, term, testbed.site(id), reason);
  }

  final void recordTerm(long term) {
    testbed.trace().add(Kind.TERM_ADOPTED, id, term);
  }

  /** Starts the application's work, which writes to the store with this token. */
  final void lead(long token) {
    campaigning = false;
    testbed.work(id).start(token);
  }

  /** Stops the application's work, if it runs. */
  final void stepDown(Reason reason) {
    testbed.work(id).stop(reason);
  }

  final boolean leads() {
    return testbed.work(id).runs();
  }
}
