package dev.incumbent.core.protocol;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;

/**
 * One command of the replicated log. A {@link LogEntry} carries a batch of commands.
 *
 * <p>A command that the coordinator itself issues names the Raft term in which it was decided, and
 * has no effect in an entry of another term (lease rule 3).
 */
public sealed interface Command {
  /** One method for each kind of command, so that none is forgotten. */
  interface Cases<R> {
    R noop(Noop command);

    R openSession(OpenSession command);

    R closeSession(CloseSession command);

    R expireSession(ExpireSession command);

    R sessionPresent(SessionPresent command);

    R endLeadership(EndLeadership command);

    R elapsed(Elapsed command);

    R sequenced(Sequenced command);
  }

  /** Takes it apart: calls the one method of {@code cases} that is its kind's. */
  <R> R match(Cases<R> cases);

  /** Does nothing; its application confirms the leader that submitted it (lease rule 1). */
  record Noop() implements Command {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.noop(this);
    }
  }

  /**
   * Opens a session, or answers with the one that is open under this id.
   *
   * @param client who it is, for people: host, process, label; at most 255 bytes
   */
  record OpenSession(SessionId session, long ttlMillis, String client) implements Command {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.openSession(this);
    }
  }

  /** The client's own end of its session; each leadership in it ends as {@code CLOSED}. */
  record CloseSession(SessionId session) implements Command {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.closeSession(this);
    }
  }

  /** A silent session's end: each leadership in it ends as {@code EXPIRED}. */
  record ExpireSession(SessionId session, long term) implements Command {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.expireSession(this);
    }
  }

  /**
   * The session has opened or renewed since the leader of this term became ready: without it no
   * grant goes to it in this term (L-5). Logged once a session and term.
   */
  record SessionPresent(SessionId session, long term) implements Command {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.sessionPresent(this);
    }
  }

  /**
   * The coordinator's own end of one leadership.
   *
   * @param reason {@code CRASHED} or {@code SILENT} ({@code ON_SUSPICION} leaderships only); {@code
   *     REVOKED} or {@code ABANDONED} once a withdrawn leadership's full TTL has run out
   */
  record EndLeadership(ElectionName election, FencingToken token, EndReason reason, long term)
      implements Command {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.endLeadership(this);
    }
  }

  /**
   * A delay has passed, as the leader of this term counted it. Does nothing if it is not running.
   */
  record Elapsed(Delay delay, long term) implements Command {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.elapsed(this);
    }
  }

  /**
   * A session's numbered operation.
   *
   * @param sequence from 1, one more for each new operation of the session, the same on a retry
   * @param acknowledged the session has seen every answer up to this number: they are forgotten
   */
  record Sequenced(SessionId session, long sequence, long acknowledged, Operation operation)
      implements Command {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.sequenced(this);
    }
  }
}
