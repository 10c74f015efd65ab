package dev.incumbent.lab.bench.checks;

import dev.incumbent.lab.CandidateProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The candidate processes of one system, and the leaderships that they report. Each occupies a
 * slot, which a new process takes over after a crash.
 *
 * <p>Not thread-safe.
 */
public final class Candidates {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final List<CandidateProcess> active = new ArrayList<>();
  private final List<CandidateProcess> replaced = new ArrayList<>();
  private final Map<String, Long> killedNanos = new TreeMap<>();
  private final Map<Long, Long> pausedNanos = new TreeMap<>();

  /** A leader, as reported by its own process. */
  public record Leader(int slot, CandidateProcess candidate, long token, long electedNanos) {}

  /** Adds a process in a new slot. */
  public void add(CandidateProcess candidate) {
    active.add(candidate);
  }

  /** Puts a new process in the slot of one that has exited. */
  public void replace(int slot, CandidateProcess candidate) {
    replaced.add(active.set(slot, candidate));
  }

  /** Records that a process was killed, and was alive until {@code atNanos}. */
  public void killed(CandidateProcess candidate, long atNanos) {
    killedNanos.put(candidate.process(), atNanos);
  }

  /**
   * Records that a leader was paused to force a failover. From then on its leadership may overlap
   * with its successor's, and the fence must reject its writes.
   */
  public void paused(Leader leader, long atNanos) {
    pausedNanos.put(leader.token(), atNanos);
  }

  /** The number of processes that have occupied that slot. */
  public int incarnations(int slot) {
    String name = active.get(slot).process().replaceFirst("\\..*", ".");
    return (int) all().stream().filter(c -> c.process().startsWith(name)).count();
  }

  /** Every leadership that any process reported. */
  public List<LeadershipRecord> leaderships() {
    return all().stream()
        .flatMap(
            c -> LeadershipRecord.of(c, Optional.ofNullable(killedNanos.get(c.process()))).stream())
        .map(leadership ->
            leadership.endedNoLaterThan(Optional.ofNullable(pausedNanos.get(leadership.token()))))
        .toList();
  }

  public int slots() {
    return active.size();
  }

  /** The processes that occupy a slot now. */
  public List<CandidateProcess> active() {
    return List.copyOf(active);
  }

  /** All processes, including those that were replaced. */
  public List<CandidateProcess> all() {
    List<CandidateProcess> all = new ArrayList<>(replaced);
    all.addAll(active);
    return all;
  }

  /**
   * Waits until a candidate reports its election with a larger token, and returns the latest such
   * leader.
   */
  public Leader awaitLeader(long afterToken) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() < deadline) {
      Optional<Leader> leader = findLeader(afterToken);
      if (leader.isPresent()) {
        return leader.get();
      }
      Thread.sleep(1);
    }
    throw new IllegalStateException(
        "nobody was elected after token " + afterToken + " within " + TIMEOUT.toSeconds() + " s");
  }

  public Optional<Leader> findLeader(long afterToken) {
    Optional<Leader> newest = Optional.empty();
    for (int slot = 0; slot < active.size(); slot++) {
      CandidateProcess candidate = active.get(slot);
      Optional<CandidateProcess.Line> line = candidate.find(CandidateProcess.event("elected"));
      long token = line.map(CandidateProcess.Line::token).orElse(0L);
      if (token > afterToken && newest.map(n -> token > n.token()).orElse(true)) {
        newest = Optional.of(new Leader(slot, candidate, token, line.orElseThrow().nanos()));
      }
    }
    return newest;
  }

  /** Waits until the leader's work is about to return, and returns that time. */
  public static long awaitStop(Leader leader) throws InterruptedException {
    return leader
        .candidate()
        .await(CandidateProcess.event("stop", leader.token()), TIMEOUT)
        .orElseThrow(() ->
            new IllegalStateException(
                leader.candidate().process()
                    + " never stopped leading with token "
                    + leader.token()))
        .nanos();
  }
}
