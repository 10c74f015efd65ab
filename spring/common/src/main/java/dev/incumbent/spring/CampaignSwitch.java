package dev.incumbent.spring;

import dev.incumbent.spi.Secrets;
import dev.incumbent.spring.internal.CampaignParticipant;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * Takes this replica out of service and back, by switching {@code incumbent.campaign} in a running
 * application. The setting lasts until the next restart. A call during startup replaces the
 * property, and one during shutdown starts nothing that would outlast it.
 *
 * <p>Guarantees: S-5 (running calls keep their leadership until they return), and L-6 (a replica
 * that was switched off reports work that no other takes over). Not affected: candidacies that the
 * application starts with {@code Incumbent.lead}; see {@link CampaignSwitched}.
 *
 * <p>Threads: thread-safe. No method waits for running work, but a switch waits for its listeners.
 */
public final class CampaignSwitch {
  private static final Logger LOG = System.getLogger(CampaignSwitch.class.getName());

  private final ApplicationContext context;
  private final List<CampaignParticipant> participants = new CopyOnWriteArrayList<>();
  private volatile boolean on;
  private volatile boolean switchedOff;
  private volatile CompletableFuture<Void> drained = CompletableFuture.completedFuture(null);

  CampaignSwitch(boolean on, ApplicationContext context) {
    this.on = on;
    this.context = context;
  }

  <T extends CampaignParticipant> T add(T participant) {
    participants.add(participant);
    return participant;
  }

  /** Returns whether this replica campaigns for elections, jobs and shards. */
  public boolean isOn() {
    return on;
  }

  /** Unlike the property, it also drains the {@code Jobs} of a parent context. */
  boolean wasSwitchedOff() {
    return switchedOff;
  }

  /** Returns {@code on}, {@code draining} or {@code off}. */
  String state() {
    return on ? "on" : drained.isDone() ? "off" : "draining";
  }

  /**
   * Hands over this replica's elections and shards, and starts no further job. Running jobs finish
   * undisturbed, and other running methods get their stop signal. Idempotent.
   *
   * <p>Jobs include those of the {@code Jobs} bean, and get no interrupt or time limit. An election
   * is released when its methods and components have stopped. A shard's work that outlasts its
   * group's {@code drain-timeout} is abandoned.
   *
   * @return completes when that work has ended, on a thread that must not be blocked. Do not wait
   *     for it in a job or a {@link LeaderOnly} method
   */
  public synchronized CompletionStage<Void> switchOff() {
    if (!switchedOff) {
      LOG.log(Level.INFO, "Taking this replica out of service: it stops campaigning.");
      switchedOff = true;
      drain();
      var _ = drained.thenRun(this::logDrained);
      publish(false);
    }
    return drained.minimalCompletionStage();
  }

  private void drain() {
    // Replaced first, so that the state is never "off" too early.
    CompletableFuture<Void> done = new CompletableFuture<>();
    drained = done;
    on = false;
    var _ = allOf(participants, CampaignParticipant::switchOff).thenAccept(done::complete);
  }

  /** Starts the action for each part, and completes when all have completed. */
  static <T> CompletableFuture<Void> allOf(
      Collection<T> parts, Function<T, CompletableFuture<?>> action) {
    return CompletableFuture.allOf(parts.stream().map(action).toArray(CompletableFuture<?>[]::new));
  }

  private void logDrained() {
    if (state().equals("off")) {
      LOG.log(Level.INFO, "This replica is out of service, and its running work has ended.");
    }
  }

  /**
   * Campaigns again, or for the first time if the replica started with {@code
   * incumbent.campaign=false}. It can wait for the database and the coordinator. Idempotent.
   *
   * <p>A replica that started switched off catches up like a standby; see {@link LeaderOnly}.
   *
   * @throws RuntimeException whatever would have failed the start, such as an unreachable job
   *     table. The replica then stays as it was, and you can try again
   */
  public synchronized void switchOn() {
    if (on) {
      return;
    }
    boolean before = switchedOff;
    on = true;
    switchedOff = false;
    try {
      // Elections come last, because a leadership that ends at once would use up the kept calls.
      participants.stream()
          .sorted(Comparator.comparing((CampaignParticipant it) -> it instanceof LeaderElections))
          .forEachOrdered(CampaignParticipant::switchOn);
    } catch (RuntimeException e) {
      switchedOff = before;
      drain();
      LOG.log(Level.WARNING, Secrets.mask("This replica stays out of service: " + e.getMessage()));
      throw e;
    }
    LOG.log(Level.INFO, "This replica is in service, and campaigns.");
    publish(true);
  }

  /** The context's own multicaster would skip the listeners after one that throws. */
  private void publish(boolean isOn) {
    var event = new PayloadApplicationEvent<>(context, new CampaignSwitched(isOn));
    for (var it = context; it instanceof AbstractApplicationContext level; it = it.getParent()) {
      try {
        var multicaster = new SimpleApplicationEventMulticaster(level.getBeanFactory());
        multicaster.setErrorHandler(CampaignSwitch::logListener);
        List.copyOf(level.getApplicationListeners()).forEach(multicaster::addApplicationListener);
        List.of(level.getBeanFactory().getBeanNamesForType(ApplicationListener.class, true, false))
            .forEach(multicaster::addApplicationListenerBean);
        multicaster.multicastEvent(event);
      } catch (RuntimeException e) {
        logListener(e);
      }
    }
  }

  private static void logListener(Throwable error) {
    LOG.log(Level.ERROR, Secrets.mask("A listener of CampaignSwitched failed: " + error));
  }
}
