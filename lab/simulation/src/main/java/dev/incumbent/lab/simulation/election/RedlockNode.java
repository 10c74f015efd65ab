package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;
import java.util.BitSet;

/**
 * Redlock: a client holds the lock while a majority of five independent Redis servers store its
 * random value. After a failed attempt it unlocks them all, and retries after a random delay.
 *
 * <p>The value is unique but does not grow, so a store can only compare it for equality.
 *
 * <p>The votes come from the Redis server beside each node, which outlives the node. Clients keep
 * polling while another holds the lock; the report omits those votes.
 */
final class RedlockNode extends ModelNode {
  private static final long ATTEMPT_MILLIS = 100;

  /** {@code SET NX PX}, or the script that extends a lock that holds this value. */
  private record Lock(long value, long sentAt, boolean extension) {}

  private record Locked(long sentAt) {}

  private record Unlock(long value) {}

  private final BitSet locked = new BitSet();
  private long value;
  private long sentAt;
  private boolean acquiring;
  private long validUntil;
  private long deadline;

  RedlockNode(ModelTestbed testbed, int id) {
    super(testbed, id);
  }

  @Override
  void tick() {
    if (leads() ? now() >= validUntil : acquiring && now() >= deadline) {
      stepDown(Reason.LEASE_EXPIRED);
      withdraw(Reason.NO_MAJORITY);
      acquiring = false;
      sendToServers(new Unlock(value));
      deadline = now() + HEARTBEAT_MILLIS + jitter();
    } else if (now() >= deadline) {
      acquiring = !leads();
      if (acquiring) {
        value = randomValue();
        campaign(0);
      }
      sentAt = now();
      locked.clear();
      sendToServers(new Lock(value, sentAt, leads()));
      deadline = now() + (acquiring ? ATTEMPT_MILLIS : HEARTBEAT_MILLIS);
    }
  }

  @Override
  void receive(int from, Object message) {
    if (((Locked) message).sentAt != sentAt || now() >= sentAt + VALID_MILLIS) {
      return;
    }
    locked.set(from);
    if (locked.cardinality() == MAJORITY) {
      validUntil = sentAt + VALID_MILLIS;
      if (acquiring) {
        acquiring = false;
        lead(value);
      }
    }
  }

  private void sendToServers(Object message) {
    for (int server = NODES; server < 2 * NODES; server++) {
      send(server, message);
    }
  }

  /** A Redis server with one key. */
  static final class Server extends ModelNode {
    private long value;
    private long expiry;

    Server(ModelTestbed testbed, int id) {
      super(testbed, id);
    }

    @Override
    void receive(int from, Object message) {
      boolean exists = now() < expiry;
      if (message instanceof Unlock unlock && unlock.value == value) {
        expiry = 0;
      } else if (message instanceof Lock lock) {
        if (lock.extension ? exists && lock.value == value : !exists) {
          grant(from, lock);
        } else {
          recordRejection(from, 0, exists ? Reason.HELD : Reason.LEASE_EXPIRED);
        }
      }
    }

    private void grant(int client, Lock lock) {
      if (!lock.extension) {
        recordVote(client, 0);
      }
      value = lock.value;
      expiry = now() + TIMEOUT_MILLIS;
      send(client, new Locked(lock.sentAt));
    }
  }
}
