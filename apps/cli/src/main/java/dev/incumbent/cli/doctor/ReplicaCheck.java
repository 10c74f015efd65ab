package dev.incumbent.cli.doctor;

import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.doctor.Finding.Check;
import dev.incumbent.cli.fence.FenceLocation;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.internal.ReplicatedFence;
import java.util.OptionalInt;

/** Checks that a Kafka fence does not depend on one broker. */
final class ReplicaCheck {
  private ReplicaCheck() {}

  static Finding run(FenceLocation location, GlobalOptions options) {
    try (ManagedFence fence = location.open(options)) {
      return judge(fence.scope(), ((ReplicatedFence) fence).findReplicas());
    } catch (IncumbentException e) {
      return Finding.fail(Check.REPLICAS, location.redact(e.failure()).message(), "");
    }
  }

  static Finding judge(String topic, OptionalInt replicas) {
    String name = "fence topic '" + topic + "'";
    if (replicas.isEmpty()) {
      return Finding.fail(
          Check.REPLICAS, name + " does not exist", "Run 'incumbent fence create'.");
    }
    return replicas.getAsInt() > 1
        ? Finding.ok(Check.REPLICAS, name + " has " + replicas.getAsInt() + " replicas")
        : Finding.warn(
            Check.REPLICAS,
            name + " has one replica, so no leader can start while its broker is down",
            "Give it three with kafka-reassign-partitions.sh. Do not delete the topic.");
  }
}
