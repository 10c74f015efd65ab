package dev.incumbent.lab.simulation.workload;

import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One process's client of the cluster's key-value store. It reads random keys, sends the leader's
 * writes, and remembers the versions that it has seen.
 */
public final class KeyClient {
  static final int KEYS_PER_ELECTION = 2;

  private final SimEnvironment environment;
  private final SimClient client;
  private final SeededRandom random;
  private final TreeMap<String, Long> versions = new TreeMap<>();
  private long unansweredReads;

  public KeyClient(SimEnvironment environment, SimClient client) {
    this.environment = environment;
    this.client = client;
    random = environment.random("keys " + client);
  }

  public void start() {
    client.machine().after(random.between(80, 500) * Scheduler.MILLI, this::step);
  }

  private void step() {
    if (random.chance(40)) {
      readKey(randomKey(), false);
    } else if (random.chance(60)) {
      readKey(randomKey(), true);
    }
    start();
  }

  private List<String> allKeys() {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < environment.scenario.shape().elections(); i++) {
      for (int k = 1; k <= KEYS_PER_ELECTION; k++) {
        all.add(key(SimApplication.electionName(i).value(), k));
      }
    }
    return all;
  }

  private String randomKey() {
    return allKeys().get(random.index(allKeys().size()));
  }

  static String key(String election, int number) {
    return election + "/" + number;
  }

  /** The last version seen of a key; 0 if the key does not exist. */
  long knownVersion(String key) {
    return versions.getOrDefault(key, 0L);
  }

  /** Returns a unique value, which identifies a write. */
  String nextValue() {
    return client + " " + client.application().calls().nextCallId();
  }

  void write(Operation operation, String key) {
    client
        .application()
        .calls()
        .write(client, operation, key, result -> onWriteResult(operation, key, result));
  }

  private void onWriteResult(Operation operation, String key, OperationResult result) {
    if (result instanceof OperationResult.Failed failed) {
      countFailure(failed.failure().code());
    } else if (result instanceof OperationResult.Written written) {
      boolean put = operation instanceof Operation.Put;
      environment.tally.count(put ? Exercised.KEY_WRITTEN : Exercised.KEY_DELETED);
      versions.put(key, put ? written.version() : 0L);
    }
  }

  private void countFailure(FailureCode code) {
    switch (code) {
      case STALE_TOKEN, LEADERSHIP_LOST -> environment.tally.count(Exercised.KEY_WRITE_STALE);
      case COMPARE_FAILED -> environment.tally.count(Exercised.KEY_COMPARE_FAILED);
      case REJECTED -> environment.tally.count(Exercised.KEY_WRITE_REJECTED);
      case OUTCOME_UNKNOWN -> environment.tally.count(Exercised.KEY_WRITE_UNKNOWN);
      default -> {
        // There is no leader, or no such key. The next write will find out.
      }
    }
  }

  private void readKey(String key, boolean stale) {
    client.application().calls().read(client, readRequest(key, stale), it -> onReadResult(key, it));
  }

  private ClientEvent.Ask readRequest(String key, boolean stale) {
    return new ClientEvent.Ask(
        client.application().calls().nextCallId(), new Query.Key(key), stale, Optional.empty());
  }

  private void onReadResult(String key, Optional<ServerMessage.ReadAnswer> result) {
    result.ifPresent(answer -> {
      boolean linearizable = answer.linearizable();
      environment.tally.count(linearizable ? Exercised.KEY_READ : Exercised.KEY_READ_STALE);
      if (linearizable && answer.answer() instanceof Answer.Value value) {
        versions.put(key, value.stored().map(Answer.Stored::version).orElse(0L));
      }
    });
  }

  /** Reads every key once more, linearizably, so that a node's local state cannot answer. */
  public void readBack() {
    for (String key : allKeys()) {
      unansweredReads++;
      client
          .application()
          .calls()
          .read(
              client,
              readRequest(key, false),
              answer -> {
                onReadResult(key, answer);
                unansweredReads -= answer.isPresent() ? 1 : 0;
              });
    }
  }

  /** I11: without faults, reads are answered. */
  public void checkAllReadsAnswered() {
    if (unansweredReads > 0) {
      throw new ViolationException(
          "I11", unansweredReads + " last reads of " + client + " got no answer");
    }
  }
}
