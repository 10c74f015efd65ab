package dev.incumbent.kit.fence;

import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.TokenSpace;
import java.util.ArrayList;
import java.util.List;

/** An in-memory store with one fence row and the writes applied under it. Guarded by itself. */
final class MemoryStorage {
  static final TokenSpace SPACE = new TokenSpace("cluster-1", new ElectionName("orders"));

  /** A write that passed its check. */
  record Passed(String effect) {}

  boolean lost;
  boolean obstructed;
  long token;
  String grant = "";
  final List<String> effects = new ArrayList<>();
  final List<Passed> passed = new ArrayList<>();
}
