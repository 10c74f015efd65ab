package dev.incumbent.lab.simulation.workload;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.client.SimStanding;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.lab.simulation.runtime.Draw;
import java.util.OptionalLong;

/**
 * What a leader does with the coordinator's own storage: writes and deletes keys, with and without
 * a version, under its leadership; and sometimes once more after it, which must be refused.
 */
public final class KeyWork {
  private static final Bytes TOO_LARGE = Bytes.copyOf(new byte[64 * 1024 + 1]);

  private final SimWorld world;
  private final SimClient client;
  private final SimLeadership leadership;
  private final Draw draw;

  public KeyWork(SimWorld world, SimClient client, SimLeadership leadership) {
    this.world = world;
    this.client = client;
    this.leadership = leadership;
    draw = world.draw("key work " + client + " " + leadership);
  }

  public void begin() {
    next();
  }

  private void next() {
    client.machine().after(draw.between(60, 400) * Agenda.MILLI, this::step);
  }

  private void step() {
    if (!leadership.works() || leadership.isStopped()) {
      // A part of the process that has not heard of the end.
      long ttl = world.scenario.shape().ttlMillis();
      client.machine().after(draw.between(0, ttl) * Agenda.MILLI, this::write);
    } else {
      write();
      next();
    }
  }

  private void write() {
    Keys keys = client.standing().keys();
    // Now and then the key of another election, if there is one.
    String election = draw.chance(90) ? leadership.election() : SimStanding.election(0).value();
    String key = Keys.key(election, (int) draw.between(1, Keys.KEYS_AN_ELECTION));
    OptionalLong version =
        draw.chance(40) ? OptionalLong.of(keys.knownVersion(key)) : OptionalLong.empty();
    if (draw.chance(6)) {
      keys.write(malformed(key), key);
    } else if (draw.chance(25)) {
      keys.write(delete(key, version), key);
    } else {
      keys.write(put(key, Bytes.utf8(keys.nextValue()), version), key);
    }
  }

  private Operation malformed(String key) {
    return switch (draw.index(3)) {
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
