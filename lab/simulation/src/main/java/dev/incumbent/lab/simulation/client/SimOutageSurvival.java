package dev.incumbent.lab.simulation.client;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.TreeMap;

/**
 * Asks the fenced storage whether one leadership's claims are still the latest (L-11).
 *
 * <p>Until the faults have healed, questions and answers are delayed by up to a TTL, or lost. The
 * real client has one call per fence in progress; here they overlap, so answers are also reordered.
 */
final class SimOutageSurvival {
  private static final int PERCENT_WITHOUT_DENIALS = 30;

  private final SimEnvironment environment;
  private final SimClient client;
  private final SimLeadership leadership;
  private final SeededRandom random;
  private final int faultPercent;

  /** The worst case for a former leader: only the answers that confirm it arrive. */
  private final boolean losesDenials;

  private final TreeMap<String, Long> latestAnswered = new TreeMap<>();
  private long questions;
  private boolean inOutage;
  private boolean isAtLimit;

  SimOutageSurvival(SimEnvironment environment, SimClient client, SimLeadership leadership) {
    this.environment = environment;
    this.client = client;
    this.leadership = leadership;
    random = environment.random("confirmations " + client + " " + leadership);
    faultPercent = 10 * random.index(4);
    losesDenials = random.chance(PERCENT_WITHOUT_DENIALS);
  }

  void onLease(ClientAction.OwnLease action) {
    if (!leadership.extend(action.lease())) {
      return;
    }
    if (action.inOutage() != inOutage) {
      inOutage = action.inOutage();
      environment.tally.count(inOutage ? Exercised.OUTAGE_ENTERED : Exercised.OUTAGE_SURVIVED);
    }
    long renewedNanos = client.application().leases().lastRenewal().sentAt().nanos();
    long maxNanos = environment.scenario.shape().maxOutageMillis() * Scheduler.MILLI;
    if (!isAtLimit && action.lease().deadlineNanos() - renewedNanos == maxNanos) {
      isAtLimit = true;
      environment.tally.count(Exercised.OUTAGE_TOO_LONG);
    }
  }

  void ask(ClockReading askedAt) {
    long question = ++questions;
    for (String fence : leadership.confirmingFences()) {
      transmit(() -> client.application().sendToStorage(() -> read(fence, question, askedAt)));
    }
  }

  /** Runs on the storage's machine. */
  private void read(String fence, long question, ClockReading askedAt) {
    boolean confirms =
        environment.storage.confirms(
            fence, leadership.token(), leadership.promote().grant().grant());
    if (confirms) {
      environment.invariants.outages().onConfirmed(leadership, fence);
    }
    Runnable answer = confirms ? () -> confirmed(fence, question, askedAt) : this::denied;
    if (confirms || !losesDenials || environment.faultFree) {
      client.application().replyFromStorage(() -> transmit(answer));
    }
  }

  /** Runs on the client's machine. */
  private void transmit(Runnable message) {
    if (environment.faultFree || !random.chance(faultPercent)) {
      message.run();
    } else if (random.chance(30)) {
      environment.tally.count(Exercised.CONFIRMATION_LOST);
    } else {
      long millis = random.between(0, environment.scenario.shape().ttlMillis());
      client.machine().after(millis * Scheduler.MILLI, message);
    }
  }

  private void confirmed(String fence, long question, ClockReading askedAt) {
    if (latestAnswered.merge(fence, question, Math::max) > question) {
      environment.tally.count(Exercised.CONFIRMATION_REORDERED);
    }
    if (!leadership.isValidByClock()) {
      environment.tally.count(Exercised.CONFIRMATION_LATE);
    }
    long candidacy = leadership.promote().candidacy();
    client.deliver(new ClientEvent.Confirmed(candidacy, leadership.token(), fence, askedAt));
  }

  private void denied() {
    if (leadership.remainingNanos() > 0) {
      environment.tally.count(Exercised.CONFIRMATION_DENIED);
      leadership.giveUp();
    }
  }
}
