package dev.incumbent.coordinators.consul;

import dev.incumbent.client.store.StoredClusterId;
import dev.incumbent.coordinators.consul.ConsulAgent.Reply;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.LeadershipLostException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The {@link StoredClusterId} in Consul, whose key is checked every few seconds.
 *
 * <p>Threads: thread-safe; calls may block.
 */
final class ConsulClusterId {
  /** How long a successful check of the key remains valid. */
  private static final Duration CHECK_EVERY = Duration.ofSeconds(5);

  /** The maximum number of keys read when searching for a valid record. */
  private static final int MAX_SAMPLES = 16;

  private final ConsulAgent agent;
  private final String key;
  private final ElectionKeys elections;
  private final StoredClusterId id;
  private volatile long checkAtNanos = System.nanoTime();

  ConsulClusterId(ConsulAgent agent, String key, ElectionKeys elections) {
    this.agent = agent;
    this.key = key;
    this.elections = elections;
    this.id =
        new StoredClusterId(
            (found, _) -> replaced("has id " + found),
            () -> replaced("was deleted"),
            () -> agent.unavailable("key '" + key + "' was just deleted"));
  }

  void disableSetup() {
    id.disableSetup();
  }

  /** Returns the cached id. The first call reads it, or creates it if there is none. */
  String get(CallDeadline limit) {
    if (id.known().isEmpty()) {
      requireInPlace(limit);
    }
    return id.known().orElseThrow();
  }

  /** Reads the key and ignores its value. */
  void ping(CallDeadline limit) {
    var _ = agent.read(key, ConsulAgent.CONSISTENT + "&raw", limit);
  }

  /** Calls {@link #requireInPlace}, unless it succeeded recently. */
  void checkIfDue(CallDeadline limit) {
    if (id.known().isEmpty() || System.nanoTime() - checkAtNanos >= 0) {
      requireInPlace(limit);
    }
  }

  /**
   * Reads the key, and restores or creates it if it is missing.
   *
   * @throws LeadershipLostException if the id has changed, or is gone together with all records
   */
  void requireInPlace(CallDeadline limit) {
    checkAtNanos = System.nanoTime();
    var _ = id.verify(() -> read(limit), () -> ofRecords(limit), it -> create(it, limit));
    checkAtNanos = System.nanoTime() + CHECK_EVERY.toNanos();
  }

  /**
   * Compares the id with that of a record.
   *
   * @throws LeadershipLostException if they differ
   */
  void requireRecordOf(String found, String recordKey, CallDeadline limit) {
    if (!found.equals(get(limit))) {
      requireInPlace(limit);
      throw lost(
          ("record '%s' has id %s, but key '%s' has %s. Restore the record's id (consul kv"
                  + " put %s %s) and restart this process, or delete the record")
              .formatted(recordKey, found, key, get(limit), key, found));
    }
  }

  private Optional<String> ofRecords(CallDeadline limit) {
    return elections.list(agent, "", limit).stream()
        .limit(MAX_SAMPLES)
        .map(it -> ofRecord(it, limit))
        .filter(Optional::isPresent)
        .findFirst()
        .orElse(Optional.empty());
  }

  private Optional<String> ofRecord(ElectionName election, CallDeadline limit) {
    Reply reply = agent.read(elections.of(election), ConsulAgent.CONSISTENT, limit);
    try {
      return reply.isFound()
          ? Optional.of(KeptRecord.of(reply.body()).cluster())
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      // Reported when that election is read.
      return Optional.empty();
    }
  }

  private Optional<String> read(CallDeadline limit) {
    Reply reply = agent.read(key, ConsulAgent.CONSISTENT + "&raw", limit);
    if (reply.isMissing()) {
      return Optional.empty();
    }
    String id = reply.body().strip();
    if (id.isEmpty()) {
      throw agent.unavailable("key '" + key + "' is empty: restore the id, or delete the key");
    }
    return Optional.of(id);
  }

  /** Returns false if another client created the key first. */
  private boolean create(String id, CallDeadline limit) {
    if (ofRecords(limit).isEmpty()) {
      agent.requireDatacenter(limit);
    }
    try {
      Reply reply = agent.put(key, "cas=0", id, limit);
      if (!reply.isOk()) {
        throw agent.refused("key '" + key + "' cannot be created", reply);
      }
      return reply.body().strip().equals("true");
    } catch (IOException e) {
      throw agent.unreachable(key, e);
    }
  }

  /** Other clients now use different election records, or soon will. */
  private LeadershipLostException replaced(String what) {
    return lost(
        ("key '%s' %s, so the elections that this process was using have been replaced."
                + " Restore the id (consul kv put %s %s), or restart every process")
            .formatted(key, what, key, id.known().orElse("")));
  }

  private LeadershipLostException lost(String message) {
    return new LeadershipLostException(
        Failure.of(FailureCode.LEADERSHIP_LOST, agent.label() + ": " + message));
  }
}
