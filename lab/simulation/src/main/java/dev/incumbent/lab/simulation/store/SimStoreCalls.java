package dev.incumbent.lab.simulation.store;

import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import dev.incumbent.lab.simulation.runtime.SimNetwork;
import dev.incumbent.lab.simulation.store.CallFaults.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One process's calls to the store, over several connections. As in a real client, each call
 * completes exactly once, with a reply or a timeout. A call that timed out may still take effect.
 */
final class SimStoreCalls {
  private static final int CONNECTIONS = 3;
  private static final long MIN_TIMEOUT_NANOS = 100 * Scheduler.MILLI;

  /**
   * A call to the store.
   *
   * @param execute performs the call at the store, and returns its reply
   * @param executeStale returns the reply if a fault makes the call a stale read
   */
  record Call(
      long number,
      boolean isWrite,
      Supplier<StoreEvent> execute,
      Supplier<StoreEvent> executeStale) {}

  private final SimEnvironment environment;
  private final SimStore store;
  private final SimMachine process;
  private final Consumer<StoreEvent> replyHandler;
  private final List<SimNetwork.Pipe> requestPipes = new ArrayList<>();
  private final List<SimNetwork.Pipe> replyPipes = new ArrayList<>();
  private final TreeSet<Long> pending = new TreeSet<>();

  SimStoreCalls(
      SimEnvironment environment,
      SimStore store,
      SimMachine process,
      Consumer<StoreEvent> replyHandler) {
    this.environment = environment;
    this.store = store;
    this.process = process;
    this.replyHandler = replyHandler;
    for (int i = 0; i < CONNECTIONS; i++) {
      requestPipes.add(environment.network.pipe(process, store.machine()));
      replyPipes.add(environment.network.pipe(store.machine(), process));
    }
    store.watch(this);
  }

  /** The process crashed. The requests that it has sent still arrive. */
  void onCrash() {
    store.unwatch(this);
    replyPipes.forEach(SimNetwork.Pipe::close);
  }

  /** Sends a notification if the store supports them. */
  void push(StoreEvent event) {
    SimScenario.StoreShape shape = environment.scenario.shape().store().orElseThrow();
    if (shape.pushesChanges() && !isLost(event)) {
      replyPipes.getFirst().send(() -> replyHandler.accept(event));
    }
  }

  /** One in ten is lost, but none of a heartbeat, or hardly any chain of those would last. */
  private boolean isLost(StoreEvent event) {
    if (event instanceof StoreEvent.Changed it) {
      if (Heartbeat.isName(it.election())) {
        return false;
      } else if (environment.listener.losesNotification(it.election())) {
        return true;
      }
    }
    return !store.isReliable() && store.random().chance(10);
  }

  /** Has the store push an event to every process. */
  void broadcast(StoreEvent event) {
    requestPipes.getFirst().send(() -> store.push(event));
  }

  void send(Call call) {
    pending.add(call.number());
    Outcome outcome = store.callFaults().chooseOutcome(process, call.isWrite(), store.random());
    int connection = store.random().index(CONNECTIONS);
    requestPipes.get(connection).send(() -> onArrival(call, outcome, connection));
    long deadlineNanos = process.clock().nanos() + timeoutNanos();
    process.at(
        process.clock().realTimeAt(deadlineNanos),
        () -> complete(call, noReply(call, "no answer in time")));
  }

  /** The same timeout as a real client's. */
  private long timeoutNanos() {
    long quarterTtl = environment.scenario.shape().timings().ttl().toNanos() / 4;
    return Math.max(MIN_TIMEOUT_NANOS, quarterTtl);
  }

  private void onArrival(Call call, Outcome outcome, int connection) {
    if (store.callFaults().rejectsCalls()) {
      answer(call, connection, failed(call, FailureCode.UNAVAILABLE, "the store refuses"));
      return;
    }
    long delayNanos = store.callFaults().delayNanos(store.random());
    store.machine().after(delayNanos, () -> serve(call, outcome, connection));
  }

  private void serve(Call call, Outcome outcome, int connection) {
    Optional<StoreEvent> answer = executeWithOutcome(call, outcome);
    long delayNanos = store.callFaults().delayNanos(store.random());
    answer.ifPresent(it -> store.machine().after(delayNanos, () -> answer(call, connection, it)));
  }

  /** Executes a call with that outcome. Returns its reply, or empty if there is none. */
  private Optional<StoreEvent> executeWithOutcome(Call call, Outcome outcome) {
    return switch (outcome) {
      case NORMAL -> Optional.of(call.execute().get());
      case STALE -> {
        environment.tally.count(Exercised.RECORD_READ_STALE);
        if (!environment.scenario.shape().store().orElseThrow().staleReads()) {
          environment.invariants.recordReads().onUndeclaredStaleRead();
        }
        yield Optional.of(call.executeStale().get());
      }
      case REPLY_LOST -> {
        countIfWritten(call.execute().get());
        yield connectionLostOrSilence(call);
      }
      case LATE -> {
        maybeExecuteLater(call);
        yield connectionLostOrSilence(call);
      }
      case CONFLICT -> Optional.of(new StoreEvent.WasSet(call.number(), false));
    };
  }

  private void countIfWritten(StoreEvent answer) {
    if (answer instanceof StoreEvent.WasSet set && set.done()) {
      environment.tally.count(Exercised.RECORD_REPLY_LOST);
    }
  }

  private void maybeExecuteLater(Call call) {
    SeededRandom random = store.random();
    if (random.chance(70)) {
      long ttlMillis = environment.scenario.shape().ttlMillis();
      store
          .machine()
          .after(
              random.between(20, 2 * ttlMillis) * Scheduler.MILLI,
              () -> {
                StoreEvent answer = call.execute().get();
                if (answer instanceof StoreEvent.WasSet set && set.done()) {
                  environment.tally.count(Exercised.RECORD_WRITE_LATE);
                }
              });
    }
  }

  private Optional<StoreEvent> connectionLostOrSilence(Call call) {
    return store.random().chance(50)
        ? Optional.of(noReply(call, "the connection was lost"))
        : Optional.empty();
  }

  private void answer(Call call, int connection, StoreEvent answer) {
    replyPipes.get(connection).send(() -> complete(call, answer));
  }

  /** Completes a call. A reply that arrives after the timeout is dropped. */
  private void complete(Call call, StoreEvent answer) {
    if (pending.remove(call.number())) {
      replyHandler.accept(answer);
    }
  }

  private static StoreEvent noReply(Call call, String message) {
    FailureCode code = call.isWrite() ? FailureCode.OUTCOME_UNKNOWN : FailureCode.UNAVAILABLE;
    return failed(call, code, message);
  }

  private static StoreEvent failed(Call call, FailureCode code, String message) {
    return new StoreEvent.Failed(call.number(), Failure.of(code, message));
  }
}
