package dev.incumbent.lab.simulation.workload;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.OptionalLong;

/**
 * A leader's writes to the cluster's key-value store: puts and deletes under its token, with and
 * without an expected version. It writes once more after its stop, which must be rejected if the
 * leadership has ended.
 */
public final class KeyWriter {
  private static final Bytes TOO_LARGE = Bytes.copyOf(new byte[64 * 1024 + 1]);

  private final SimEnvironment environment;
  private final SimClient client;
  private final SimLeadership leadership;
  private final KeyClient keys;
  private final SeededRandom random;

  public KeyWriter(
      SimEnvironment environment, SimClient client, SimLeadership leadership, KeyClient keys) {
    this.environment = environment;
    this.client = client;
    this.leadership = leadership;
    this.keys = keys;
    random = environment.random("key work " + client + " " + leadership);
  }

  public void start() {
    scheduleStep();
  }

  private void scheduleStep() {
    client.machine().after(random.between(60, 400) * Scheduler.MILLI, this::step);
  }

  private void step() {
    if (!leadership.isWorking() || leadership.isStopped()) {
      // Simulates a thread that has not noticed the end of the leadership.
      long ttlMillis = environment.scenario.shape().ttlMillis();
      client.machine().after(random.between(0, ttlMillis) * Scheduler.MILLI, this::write);
    } else {
      write();
      scheduleStep();
    }
  }

  private void write() {
    // Occasionally use a key of the first election, which may be another election's.
    String election =
        random.chance(90) ? leadership.election() : SimApplication.electionName(0).value();
    String key = KeyClient.key(election, (int) random.between(1, KeyClient.KEYS_PER_ELECTION));
    OptionalLong version =
        random.chance(40) ? OptionalLong.of(keys.knownVersion(key)) : OptionalLong.empty();
    if (random.chance(6)) {
      keys.write(malformed(key), key);
    } else if (random.chance(25)) {
      keys.write(delete(key, version), key);
    } else {
      keys.write(put(key, Bytes.utf8(keys.nextValue()), version), key);
    }
  }

  private Operation malformed(String key) {
    return switch (random.index(3)) {
      case 0 -> put(key, TOO_LARGE, OptionalLong.empty());
      case 1 -> put(key, Bytes.utf8("-"), OptionalLong.of(-1));
      default -> delete(" " + key, OptionalLong.empty());
    };
  }

  private Operation put(String key, Bytes value, OptionalLong version) {
    return new Operation.Put(
        leadership.promote().grant().election(), token(), grant(), key, value, version);
  }

  private Operation delete(String key, OptionalLong version) {
    return new Operation.Delete(
        leadership.promote().grant().election(), token(), grant(), key, version);
  }

  private FencingToken token() {
    return leadership.token();
  }

  private GrantId grant() {
    return leadership.promote().grant().grant();
  }
}
