package dev.incumbent.election;

import dev.incumbent.codec.Bytes;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;

/**
 * The state of one election at one log index.
 *
 * @param queue the waiting candidates, in the order in which they would be elected
 * @param history the most recently ended leaderships, newest first, up to the configured number
 * @param conditions the other conditions that affect the next grant
 * @param lastRun the completed run with the latest start time (see {@link Elections#recordRun})
 */
public record ElectionView(
    ElectionName election,
    Optional<Holder> holder,
    List<Waiting> queue,
    List<Past> history,
    Conditions conditions,
    Optional<Run> lastRun) {
  public ElectionView {
    queue = List.copyOf(queue);
    history = List.copyOf(history);
  }

  /** Creates a view without a completed run. */
  public ElectionView(
      ElectionName election,
      Optional<Holder> holder,
      List<Waiting> queue,
      List<Past> history,
      Conditions conditions) {
    this(election, holder, queue, history, conditions, Optional.empty());
  }

  /** Creates a view without conditions or a completed run. */
  public ElectionView(
      ElectionName election, Optional<Holder> holder, List<Waiting> queue, List<Past> history) {
    this(election, holder, queue, history, Conditions.NONE);
  }

  /** Returns how many tokens remain above the newest token in this view. */
  public long tokensLeft() {
    return FencingToken.left(
        holder
            .map(Holder::token)
            .or(() -> history.stream().findFirst().map(Past::token))
            .map(FencingToken::value)
            .orElse(0L));
  }

  /**
   * The current leadership.
   *
   * @param grantedAtMillis the wall-clock time of the coordinator node that logged the grant; for
   *     display only
   * @param ttlMillis the time to live of the leader's session
   * @param withdrawn why the leadership was withdrawn; empty if it was not
   */
  public record Holder(
      SessionId session,
      CandidateName candidate,
      String incarnation,
      Bytes metadata,
      FencingToken token,
      GrantId grant,
      Revocation revocation,
      boolean promoted,
      Optional<EndReason> withdrawn,
      long grantedAtMillis,
      long ttlMillis) {}

  /**
   * A completed run of the work.
   *
   * @param token the token of the leadership that completed it
   * @param beganAtMillis when it started, by that leader's wall clock
   */
  public record Run(FencingToken token, long beganAtMillis) {}

  /** A waiting candidate. */
  public record Waiting(
      SessionId session,
      CandidateName candidate,
      String incarnation,
      Bytes metadata,
      int priority) {}

  /**
   * A leadership that has ended. Its times come from the wall clocks of the coordinator nodes that
   * logged them, and are for display only.
   *
   * @param detail more about the reason, such as which fence failed the promotion and why; at most
   *     255 bytes, possibly empty
   */
  public record Past(
      CandidateName candidate,
      SessionId session,
      FencingToken token,
      GrantId grant,
      EndReason reason,
      long grantedAtMillis,
      long endedAtMillis,
      String detail) {}
}
