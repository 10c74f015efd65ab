package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import java.util.List;

/**
 * What the checker found in a trace.
 *
 * @param overlaps when at least two running nodes acted as the leader
 * @param gaps when no running node acted as the leader, from the first election on
 * @param staleLandings each acceptance of a stale write by a replica
 * @param staleAccepted stale writes that reached a write quorum
 * @param stalePartial stale writes that some replicas accepted, but too few
 * @param staleRejected stale writes that no replica accepted
 * @param currentRejected rejections of writes that were not stale
 */
public record Findings(
    List<Period> overlaps,
    List<Period> gaps,
    List<Event> staleLandings,
    int staleAccepted,
    int stalePartial,
    int staleRejected,
    int currentRejected,
    int elections,
    int messages) {
  /** A part of a run. */
  public record Period(long fromMillis, long toMillis) {}

  public Findings {
    overlaps = List.copyOf(overlaps);
    gaps = List.copyOf(gaps);
    staleLandings = List.copyOf(staleLandings);
  }

  public long twoLeadersMillis() {
    return total(overlaps);
  }

  public long noLeaderMillis() {
    return total(gaps);
  }

  /** Whether the run ended without a leader, so that the time without one is a lower bound. */
  public boolean endsWithoutLeader() {
    return gaps.stream().anyMatch(gap -> gap.toMillis == ElectionTrace.END_MILLIS);
  }

  /** Whether this instant is in one of the {@link #gaps}. */
  public boolean isLeaderlessAt(long millis) {
    return gaps.stream().anyMatch(gap -> gap.fromMillis <= millis && millis <= gap.toMillis);
  }

  private static long total(List<Period> periods) {
    return periods.stream().mapToLong(period -> period.toMillis - period.fromMillis).sum();
  }
}
