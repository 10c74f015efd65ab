package dev.incumbent.lab.simulation.locks;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A compare-and-set store that accepts unread grants, and can return to any earlier state. */
final class LockStore {
  private final Findings findings;
  private final LockJudge judge;
  private final List<TreeMap<String, Write>> earlier = new ArrayList<>();
  private TreeMap<String, Write> records = new TreeMap<>();
  private int failovers;

  LockStore(Findings findings, LockJudge judge) {
    this.findings = findings;
    this.judge = judge;
  }

  /** The server is named after the number of failovers before it. */
  int server() {
    return failovers;
  }

  Optional<Write> find(String key) {
    return Optional.ofNullable(records.get(key));
  }

  List<String> heldAfter(String after) {
    return records.tailMap(after, false).values().stream()
        .filter(it -> !it.row().holder().isEmpty())
        .map(Write::key)
        .toList();
  }

  boolean compareAndSet(Write write) {
    Optional<Write> before = find(write.key());
    boolean isThere = write.server().stream().allMatch(Integer.toString(failovers)::equals);
    findings.reach(Situation.MISSED_THE_SERVER, write.isUnread() && !isThere);
    boolean isDone = isThere && matches(write, before);
    findings.trace("store", () -> (isDone ? "ACCEPTS " : "rejects ") + write);
    if (isDone) {
      earlier.add(new TreeMap<>(records));
      records.put(write.key(), write);
      judge.onWrite(before, write);
    }
    return isDone;
  }

  private boolean matches(Write write, Optional<Write> before) {
    if (!write.isUnread()) {
      return write.ifVersion().getAsLong() == before.map(it -> it.row().version()).orElse(0L);
    }
    if (before.isEmpty()) {
      return true;
    }
    Write stored = before.get();
    boolean isHeld = !stored.row().holder().isEmpty();
    boolean isBelow = stored.row().token() < write.row().token();
    findings.reach(Situation.MISSED_A_HOLDER, isHeld);
    findings.reach(Situation.MISSED_AN_UNMARKED_VACANCY, !isHeld && !stored.isMarked());
    findings.reach(Situation.MISSED_A_LARGER_TOKEN, stored.isMarked() && !isBelow);
    return stored.isMarked() && isBelow;
  }

  /** Undoes that many writes, and notifies no client. */
  void rollBack(int writes, boolean isFailover) {
    findings.trace("store", () -> (isFailover ? "FAILS OVER, losing " : "RESTORES by ") + writes);
    TreeMap<String, Write> lost = records;
    earlier.add(new TreeMap<>(lost));
    records = new TreeMap<>(earlier.get(Math.max(0, earlier.size() - 1 - writes)));
    failovers += isFailover ? 1 : 0;
    lost.forEach((key, write) -> rolledBack(key, Optional.of(write), isFailover));
    records.keySet().stream()
        .filter(key -> !lost.containsKey(key))
        .forEach(key -> rolledBack(key, Optional.empty(), isFailover));
  }

  private void rolledBack(String key, Optional<Write> lost, boolean isFailover) {
    if (!lost.equals(find(key))) {
      judge.onRollback(key, lost, isFailover ? failovers : 0);
    }
  }
}
