package dev.incumbent.cli.doctor;

import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.doctor.Finding.Check;
import dev.incumbent.cli.fence.FenceLocation;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.internal.FenceReplicas;
import dev.incumbent.spi.FenceProvider;
import java.util.OptionalInt;
import java.util.ServiceLoader;

/** Checks that a Kafka fence does not depend on one broker. */
final class ReplicaCheck {
  private ReplicaCheck() {}

  static Finding run(FenceLocation location, GlobalOptions options) {
    try (ManagedFence fence = location.open(options)) {
      return judge(fence.scope(), kafka().findReplicas(fence));
    } catch (IncumbentException e) {
      return Finding.fail(Check.REPLICAS, location.redact(e.failure()).message(), "");
    }
  }

  private static FenceReplicas kafka() {
    return ServiceLoader.load(FenceProvider.class).stream()
        .map(ServiceLoader.Provider::get)
        .filter(it -> it.schemes().contains("kafka"))
        .map(FenceReplicas.class::cast)
        .findFirst()
        .orElseThrow();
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
