package dev.incumbent.lab.simulation.workload;

import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.List;

/**
 * A leader's work: it repeatedly checks that its leadership is valid, and then writes to the fenced
 * storage. Its process may be paused between the check and the write, and sometimes it does not
 * stop in time.
 */
public final class LeaderWork {
  private final SimEnvironment environment;
  private final SimClient client;
  private final SimLeadership leadership;
  private final SeededRandom random;
  private boolean stopping;

  public LeaderWork(SimEnvironment environment, SimClient client, SimLeadership leadership) {
    this.environment = environment;
    this.client = client;
    this.leadership = leadership;
    random = client.random();
  }

  public void start() {
    scheduleStep();
  }

  private void scheduleStep() {
    client.machine().after(random.between(30, 250) * Scheduler.MILLI, this::step);
  }

  private void step() {
    if (!leadership.isWorking() || stopping) {
      return;
    }
    if (leadership.isStopped()) {
      stop();
    } else if (!environment.faultFree && random.nextLong(400) == 0) {
      leadership.onWorkReturned();
    } else if (givesUp()) {
      environment.tally.count(Exercised.GIVE_UP);
      leadership.giveUp();
    } else {
      client.listener().onValidityCheck(client, leadership);
      client.machine().after(random.between(0, 10) * Scheduler.MILLI / 5, this::write);
      scheduleStep();
    }
  }

  /** In every tenth seed, work occasionally gives up a valid leadership. */
  private boolean givesUp() {
    return !environment.faultFree
        && environment.scenario.seed() % 10 == 7
        && random.nextLong(40) == 0;
  }

  /** Sends the write without checking again, whatever has happened since the check. */
  private void write() {
    FencingToken token = leadership.token();
    GrantId grant = leadership.promote().grant().grant();
    List<String> fences = leadership.fences();
    String fence = fences.size() == 1 ? fences.getFirst() : fences.get(random.index(fences.size()));
    long value = environment.invariants.fences().nextValue();
    Runnable arrival =
        random.nextLong(8) == 0
            ? () -> writeInTransaction(fence, token, grant, value)
            : () -> writeAtomically(fence, token, grant, value);
    client.application().sendToStorage(client.listener().interceptWrite(client, arrival));
  }

  private void writeAtomically(String fence, FencingToken token, GrantId grant, long value) {
    boolean rejected = environment.storage.write(fence, token, grant, value).isPresent();
    client
        .application()
        .replyFromStorage(rejected ? () -> onStale(value) : () -> onReply(value, true));
  }

  private void writeInTransaction(String fence, FencingToken token, GrantId grant, long value) {
    FencedStorage.Transaction transaction =
        environment.storage.beginTransaction(fence, token, grant, value);
    if (transaction == null) {
      client.application().replyFromStorage(() -> onStale(value));
      return;
    }
    environment.tally.count(Exercised.HALF_WRITE);
    client
        .application()
        .replyFromStorage(() ->
            client
                .machine()
                .after(random.between(0, 30) * Scheduler.MILLI, () -> commit(transaction, value)));
    // Like a database, the storage aborts the transaction of a client that has gone silent.
    environment.storage.machine().after(4_000 * Scheduler.MILLI, transaction::end);
  }

  private void commit(FencedStorage.Transaction transaction, long value) {
    client
        .application()
        .sendToStorage(() -> {
          boolean committed = transaction.commit();
          client.application().replyFromStorage(() -> onReply(value, committed));
        });
  }

  private void onStale(long value) {
    if (!leadership.isUnknownToFences()) {
      if (environment.mutation.endsStaleLeaderships()) {
        leadership.giveUpAsStale();
      }
      environment.invariants.outages().onRejected(leadership);
    }
    onReply(value, false);
  }

  private void onReply(long value, boolean committed) {
    environment.invariants.fences().onReply(value, committed);
    if (!committed && leadership.isWorking() && !leadership.ignoresRejections()) {
      stop();
    }
  }

  /**
   * Handles the stop signal. The work returns after a delay, which is long if it, or a task that it
   * has started, is stuck.
   */
  public void stop() {
    if (!stopping) {
      stopping = true;
      long millis = random.between(1, 40);
      if (client.application().isStuck()) {
        if (leadership.token().value() % 3 == 0) {
          client.machine().after(millis * Scheduler.MILLI, leadership::onAwaitingTasks);
        }
        millis += random.between(1, 4) * environment.scenario.shape().ttlMillis() / 2;
        environment.tally.count(Exercised.DRAIN_OVERRUN);
      }
      client.machine().after(millis * Scheduler.MILLI, leadership::onWorkReturned);
    }
  }
}
