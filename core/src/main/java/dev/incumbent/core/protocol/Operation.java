package dev.incumbent.core.protocol;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A change that a session requests from the coordinator. It is sent in a {@link Command.Sequenced},
 * so it is applied once however often the session retries it (S-9).
 *
 * <p>Each operation produces an {@link OperationResult}. Operations are immutable, except that
 * their byte arrays are shared and must not be modified after construction.
 */
public sealed interface Operation {
  /** One method for each kind of operation, so that none is forgotten. */
  interface Cases<R> {
    R campaign(Campaign operation);

    R cancel(Cancel operation);

    R release(Release operation);

    R reportPromoted(ReportPromoted operation);

    R abandon(Abandon operation);

    R raiseFloor(RaiseFloor operation);

    R operate(Operate operation);

    R requestHandover(RequestHandover operation);

    R revoke(Revoke operation);

    R put(Put operation);

    R delete(Delete operation);

    R prefer(Prefer operation);

    R updateMetadata(UpdateMetadata operation);

    R recordRun(RecordRun operation);

    R remove(Remove operation);
  }

  /** Takes it apart: calls the one method of {@code cases} that is its kind's. */
  <R> R match(Cases<R> cases);

  /** The election that it concerns. */
  ElectionName election();

  /**
   * Enters the contest and stays in it until granted, cancelled, or the session ends.
   *
   * @param priority a higher one is granted first; within one, the oldest campaign
   * @param revocation {@code ON_SUSPICION} only with at least one fence
   * @param fences the names of the fences that this candidate will claim
   * @param incarnation host, process id and process start, for people and for fencing actions
   * @param metadata what observers are shown (an address, say), at most 4 KiB
   * @param onlyIfVacant granted by this very command, or not entered at all ({@code UNAVAILABLE})
   * @param lockDelayMillis the pause between an unconfirmed end of its leadership and the next
   *     grant; 0 for none
   * @param fastFailover only for the client's own node over a store: never encoded
   */
  record Campaign(
      ElectionName election,
      CandidateName candidate,
      int priority,
      Revocation revocation,
      List<String> fences,
      String incarnation,
      Bytes metadata,
      boolean onlyIfVacant,
      long lockDelayMillis,
      boolean fastFailover)
      implements Operation {
    public Campaign {
      fences = List.copyOf(fences);
    }

    /** A campaign without fast failover. */
    public Campaign(
        ElectionName election,
        CandidateName candidate,
        int priority,
        Revocation revocation,
        List<String> fences,
        String incarnation,
        Bytes metadata,
        boolean onlyIfVacant,
        long lockDelayMillis) {
      this(
          election,
          candidate,
          priority,
          revocation,
          fences,
          incarnation,
          metadata,
          onlyIfVacant,
          lockDelayMillis,
          false);
    }

    /** The same in the election of that name. */
    public Campaign in(ElectionName other) {
      return new Campaign(
          other,
          candidate,
          priority,
          revocation,
          fences,
          incarnation,
          metadata,
          onlyIfVacant,
          lockDelayMillis,
          fastFailover);
    }

    /** The same with other metadata. */
    public Campaign withMetadata(Bytes newMetadata) {
      return new Campaign(
          election,
          candidate,
          priority,
          revocation,
          fences,
          incarnation,
          newMetadata,
          onlyIfVacant,
          lockDelayMillis,
          fastFailover);
    }

    @Override
    public <R> R match(Cases<R> cases) {
      return cases.campaign(this);
    }
  }

  /**
   * Leaves the queue. A leadership that was granted meanwhile is not touched: the holder releases
   * it.
   */
  record Cancel(ElectionName election, CandidateName candidate) implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.cancel(this);
    }
  }

  /**
   * Gives a leadership back after its work has returned (S-5), or unused. Does nothing if {@code
   * token} is not the current leadership's.
   *
   * @param reason {@code RESIGNED}, {@code HANDED_OVER}, {@code CLOSED}, {@code PROMOTION_FAILED},
   *     {@code LOST} (the holder's own deadline passed before), {@code UNHEALTHY} (its health check
   *     failed) or {@code ABANDONED} (the work of an abandoned leadership returned at last)
   * @param successor who is granted next if it still stands; others follow in queue order
   * @param detail why, for people: one line, at most 255 bytes, empty if the reason says it all
   */
  record Release(
      ElectionName election,
      FencingToken token,
      EndReason reason,
      Optional<Successor> successor,
      String detail)
      implements Operation {
    /** A release whose reason says it all. */
    public Release(
        ElectionName election,
        FencingToken token,
        EndReason reason,
        Optional<Successor> successor) {
      this(election, token, reason, successor, "");
    }

    @Override
    public <R> R match(Cases<R> cases) {
      return cases.release(this);
    }
  }

  /** A candidacy, by session and name: names may be held by several sessions. */
  record Successor(SessionId session, CandidateName candidate) {}

  /** Reports that every fence was claimed: the leadership may now serve (S-4). */
  record ReportPromoted(ElectionName election, FencingToken token) implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.reportPromoted(this);
    }
  }

  /**
   * Reports a drain that overran its bound: the leadership is withdrawn and its lease runs out
   * (S-5).
   */
  record Abandon(ElectionName election, FencingToken token) implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.abandon(this);
    }
  }

  /**
   * A fence has refused the current leadership's claim: the coordinator went back in time, or the
   * storage was written by another. Ends that leadership as a failed promotion and grants a new one
   * to the same candidate, which keeps its place, with a token above the refused high-water (S-1).
   * From the session that holds it only, and before it was promoted.
   *
   * @param refused the highest high-water token by which any of its fences refused it, all asked;
   *     at most 2^32 above the coordinator's counter
   * @param detail which fence, for people; at most 255 bytes without control characters
   */
  record RaiseFloor(ElectionName election, FencingToken token, long refused, String detail)
      implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.raiseFloor(this);
    }
  }

  /** An operator's act. */
  record Operate(ElectionName election, OperatorAct act) implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.operate(this);
    }
  }

  /** An operator's wish that the current holder hand over to a named candidate. */
  record RequestHandover(ElectionName election, CandidateName to) implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.requestHandover(this);
    }
  }

  /** An operator's end of one leadership: withdrawn, or ended at once if every write is fenced. */
  record Revoke(ElectionName election, FencingToken token) implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.revoke(this);
    }
  }

  /**
   * Writes a key under a leadership: refused unless token and grant are the election's current
   * ones.
   *
   * @param ifVersion the version the key must have; 0 means that it must not exist
   */
  record Put(
      ElectionName election,
      FencingToken token,
      GrantId grant,
      String key,
      Bytes value,
      OptionalLong ifVersion)
      implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.put(this);
    }
  }

  /** Deletes a key under a leadership, checked as {@link Put} is. */
  record Delete(
      ElectionName election, FencingToken token, GrantId grant, String key, OptionalLong ifVersion)
      implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.delete(this);
    }
  }

  /**
   * A waiting candidate's wish to lead instead of a holder of lower priority. Answered with {@code
   * Noted} and the token of such a holder, else with {@code Done}; the holder is asked to hand over
   * if that token is {@code against} and nobody else was wished for.
   *
   * @param against the leadership that the candidate has seen for long enough; empty to learn which
   *     one there is
   */
  record Prefer(ElectionName election, CandidateName candidate, Optional<FencingToken> against)
      implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.prefer(this);
    }

    /** The same, asking only who leads. The candidate asks again after its interval. */
    public Prefer withoutTakeover() {
      return new Prefer(election, candidate, Optional.empty());
    }
  }

  /**
   * A leader's report that it completed a run of its work: refused unless the leadership with that
   * token is current, and the session's.
   *
   * @param beganAtMillis when the run began, by the leader's wall clock
   */
  record RecordRun(ElectionName election, FencingToken token, long beganAtMillis)
      implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.recordRun(this);
    }
  }

  /** An operator's removal of an election in which nobody stands: only its tokens stay used. */
  record Remove(ElectionName election) implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.remove(this);
    }
  }

  /** Changes what observers are shown of a candidate of this session that waits or leads. */
  record UpdateMetadata(ElectionName election, CandidateName candidate, Bytes metadata)
      implements Operation {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.updateMetadata(this);
    }
  }
}
