package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;

/** The store that a model's leaders write to, or one replica of it. */
final class ModelStore {
  /** How the store checks tokens. */
  enum Check {
    /** It accepts every write. */
    NONE,
    /** It rejects a token below the highest that it has seen. */
    ORDER,
    /** It accepts every claim, and only writes with the value that was claimed last. */
    EQUALITY
  }

  private final ElectionTrace trace;
  private final Check check;
  private final int replica;
  private long fence;

  ModelStore(ElectionTrace trace, Check check, int replica) {
    this.trace = trace;
    this.check = check;
    this.replica = replica;
  }

  boolean isFenced() {
    return check != Check.NONE;
  }

  boolean claim(int node, long token) {
    boolean accepted = check != Check.ORDER || token >= fence;
    if (accepted) {
      fence = token;
    }
    trace.add(accepted ? Kind.CLAIM_ACCEPTED : Kind.CLAIM_REJECTED, node, token, replica, 0);
    return accepted;
  }

  void write(int node, long token, long write) {
    boolean accepted =
        switch (check) {
          case NONE -> true;
          case ORDER -> token >= fence;
          case EQUALITY -> token == fence;
        };
    if (accepted) {
      fence = token;
    }
    trace.add(accepted ? Kind.WRITE_ACCEPTED : Kind.WRITE_REJECTED, node, token, replica, write);
  }
}
