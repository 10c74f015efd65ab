package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Promotion by storage quorum: there is no election, and a writer leads once enough fenced replicas
 * have accepted its claim.
 *
 * <p>This is the worst case. The first writer reaches every replica and never gives up. For ten
 * seconds, its successor reaches only as many replicas as a claim needs.
 */
final class QuorumPromotion {
  static final int WRITERS = 2;

  private static final long SECOND = 1_000 * Scheduler.MILLI;

  private final Scheduler scheduler = new Scheduler();
  private final ElectionTrace trace = new ElectionTrace(scheduler);
  private final List<ModelStore> replicas = new ArrayList<>();
  private final Quorums quorums;
  private final SeededRandom random;
  private long lastWrite;

  QuorumPromotion(long seed, Quorums quorums) {
    this.quorums = quorums;
    random = SeededRandom.of(seed, "quorum");
    for (int i = 0; i < quorums.replicas(); i++) {
      replicas.add(new ModelStore(trace, ModelStore.Check.ORDER, i));
    }
  }

  ElectionTrace run() {
    new Writer(0, replicas).claim();
    List<ModelStore> reachable = new ArrayList<>(replicas);
    while (reachable.size() > quorums.claim()) {
      reachable.remove(random.index(reachable.size()));
    }
    Writer successor = new Writer(1, reachable);
    // Between two writes of the first writer, so that the timeline shows both.
    long promotion = random.between(10_300, 10_700) * Scheduler.MILLI;
    scheduler.at(promotion, successor::claim);
    scheduler.at(promotion + 10 * SECOND, () -> successor.reachable = replicas);
    scheduler.runUntil(ElectionTrace.END_MILLIS * Scheduler.MILLI);
    return trace;
  }

  private void send(int writer, Runnable arrival) {
    trace.add(Kind.MESSAGE, writer);
    scheduler.after(ModelTestbed.latencyNanos(random), arrival);
  }

  private final class Writer {
    private final int node;
    private final long token;
    private List<ModelStore> reachable;
    private int claims;

    Writer(int node, List<ModelStore> reachable) {
      this.node = node;
      this.reachable = reachable;
      token = node + 1L;
    }

    void claim() {
      for (ModelStore replica : reachable) {
        send(
            node,
            () -> {
              if (replica.claim(node, token)) {
                send(node, this::claimed);
              }
            });
      }
    }

    private void claimed() {
      if (++claims == quorums.claim()) {
        trace.add(Kind.ELECTED, node, token);
        write();
      }
    }

    private void write() {
      long write = ++lastWrite;
      reachable.forEach(replica -> send(node, () -> replica.write(node, token, write)));
      scheduler.after(SECOND, this::write);
    }
  }
}
