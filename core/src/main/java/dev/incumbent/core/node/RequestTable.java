package dev.incumbent.core.node;

import dev.incumbent.core.node.HostConfig.HostLimits;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.session.SessionId;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Tracks the sessions' requests from their arrival until their reply (S-9).
 *
 * <pre>
 * request    event                                              next     sent
 * -          arrives and is accepted                            pending  -
 * -          no quorum, not the leader, over a limit, invalid   -        RequestRefused
 * pending    arrives again in the same term                     pending  -
 * pending    its command is applied, in any term                -        Response
 * queued     quorum or leadership lost                          -        RequestRefused
 * in flight  its entry was definitely not appended              -        RequestRefused
 * in flight  its entry's outcome is unknown, or the term ended  unknown  -
 * unknown    arrives again                                      pending  -
 * unknown    its command is applied after all                   -        Response
 * any        its session ended, or left this node               -        -
 * </pre>
 *
 * <p>A rejection applies to one attempt only. A request number that has a stored reply is never
 * rejected as invalid; the stored reply is sent instead.
 */
final class RequestTable {
  /** Takes the place of the term for a request whose outcome is unknown. */
  private static final long UNKNOWN = 0;

  private final HostState state;
  private final HostActionList actions;
  private final Attachments attachments;
  private final ProposalQueue proposals;

  /**
   * For each session and sequence number, the term in which it was proposed, or {@link #UNKNOWN}.
   */
  private final TreeMap<SessionId, TreeMap<Long, Long>> pending = new TreeMap<>();

  RequestTable(
      HostState state, HostActionList actions, Attachments attachments, ProposalQueue proposals) {
    this.state = state;
    this.actions = actions;
    this.attachments = attachments;
    this.proposals = proposals;
  }

  /** A request arrived at the leader, on the session's main attachment. */
  void arrived(ClientMessage.Request request) {
    SessionId session = request.session();
    TreeMap<Long, Long> ofSession = pending.getOrDefault(session, new TreeMap<>());
    Long term = ofSession.get(request.sequence());
    if (term != null && state.leads(term)) {
      return;
    }
    Optional<OperationResult> known = state.state().answered(session, request.sequence());
    if (known.isPresent()) {
      respond(session, request.sequence(), known.get());
      return;
    }
    Command.Sequenced command = command(request);
    Optional<Failure> refused =
        refusal(command, ofSession.size())
            .or(() -> state.state().refuses(session, request.operation()))
            .or(() -> readsLikeAnother(request.operation()));
    if (refused.isPresent()) {
      refuse(session, request.sequence(), refused.get());
      return;
    }
    pending.computeIfAbsent(session, _ -> new TreeMap<>()).put(request.sequence(), state.term());
    proposals.propose(command);
  }

  private Optional<Failure> refusal(Command.Sequenced command, int pendingCount) {
    long outstanding = Math.max(command.sequence() - command.acknowledged(), pendingCount + 1L);
    if (command.acknowledged() < 0 || command.sequence() <= command.acknowledged()) {
      return Optional.of(
          Failure.rejected(
              "request number",
              Long.toString(command.sequence()),
              "a number above the last acknowledged one, " + command.acknowledged()));
    }
    if (outstanding > HostLimits.MAX_OUTSTANDING) {
      return Optional.of(
          Failure.rejected(
              "number of unacknowledged requests",
              Long.toString(outstanding),
              "up to " + HostLimits.MAX_OUTSTANDING));
    }
    return proposals.hasRoomFor(command)
        ? Optional.empty()
        : Optional.of(Failure.of(FailureCode.UNAVAILABLE, "the node's request queue is full"));
  }

  /**
   * Rejects a campaign that would create a look-alike of an existing election. A client looks up
   * the stored name first, but the node cannot rely on that. This is checked before logging,
   * because the nodes' JVMs may normalize names differently.
   */
  private Optional<Failure> readsLikeAnother(Operation operation) {
    ElectionName name = operation.election();
    if (!(operation instanceof Operation.Campaign)
        || name.forms().size() == 1
        || state.state().election(name).isPresent()) {
      return Optional.empty();
    }
    for (ElectionName other : name.forms().subList(1, name.forms().size())) {
      if (state.state().election(other).isPresent()) {
        return Optional.of(
            Failure.rejected(
                "Unicode form of election name '" + name + "'",
                escaped(name),
                escaped(other) + ", under which the election is stored"));
      }
      if (proposals.hasCampaignIn(other)) {
        return Optional.of(
            Failure.of(
                FailureCode.UNAVAILABLE,
                "a campaign for election '"
                    + name
                    + "' is in progress under another Unicode form of its name"));
      }
    }
    return Optional.empty();
  }

  /** Escapes non-ASCII characters, because the two forms of a name look the same. */
  private static String escaped(ElectionName name) {
    StringBuilder text = new StringBuilder();
    name.value()
        .chars()
        .forEach(it -> text.append(it < 0x80 ? "" + (char) it : String.format("\\u%04X", it)));
    return text.toString();
  }

  private Command.Sequenced command(ClientMessage.Request request) {
    return new Command.Sequenced(
        request.session(),
        request.sequence(),
        request.acknowledged(),
        asDecided(withPresentSuccessor(withoutTakeoverIfPaused(request.operation()))));
  }

  /**
   * A preference waits while its election is paused, or is about to be. That is decided before
   * logging, because a stored preference must replay in the same way on every node.
   */
  private Operation withoutTakeoverIfPaused(Operation operation) {
    if (operation instanceof Operation.Prefer prefer
        && (state
                .state()
                .election(prefer.election())
                .filter(it -> it.conditions().paused())
                .isPresent()
            || proposals.hasPauseOf(prefer.election()))) {
      return prefer.withoutTakeover();
    }
    return operation;
  }

  /** Skips a named successor that is not attached to this node (L-4). */
  private Operation withPresentSuccessor(Operation operation) {
    if (operation instanceof Operation.Release release
        && release.successor().isPresent()
        && attachments.mainStream(release.successor().get().session()).isEmpty()) {
      return new Operation.Release(
          release.election(),
          release.token(),
          release.reason(),
          Optional.empty(),
          release.detail());
    }
    return operation;
  }

  /**
   * Drops the {@code forced} flag of an accepted raise, so that every node replays it like any
   * stored raise.
   */
  private static Operation asDecided(Operation operation) {
    return operation instanceof Operation.Operate operate
            && operate.act() instanceof OperatorAct.RaiseFloor raise
        ? new Operation.Operate(operate.election(), new OperatorAct.RaiseFloor(raise.above()))
        : operation;
  }

  /** Replies to the waiting client after a command was applied, whichever node submitted it. */
  void applied(Command.Sequenced command, OperationResult result) {
    if (forget(command.session(), command.sequence())) {
      respond(command.session(), command.sequence(), result);
    }
  }

  private void respond(SessionId session, long sequence, OperationResult result) {
    OptionalLong stream = attachments.stream(session);
    if (stream.isPresent()) {
      actions.send(stream.getAsLong(), new ServerMessage.Response(session, sequence, result));
    }
  }

  private void refuse(SessionId session, long sequence, Failure failure) {
    attachments.stream(session)
        .ifPresent(stream ->
            actions.send(stream, new ServerMessage.RequestRefused(session, sequence, failure)));
  }

  /** Rejects a request that was definitely not submitted or not appended. */
  void surelyNot(Command.Sequenced command, Failure failure) {
    if (forget(command.session(), command.sequence())) {
      refuse(command.session(), command.sequence(), failure);
    }
  }

  /**
   * Marks a request whose entry may still be applied. It still gets its reply, and may be resent.
   */
  void unknown(Command.Sequenced command) {
    TreeMap<Long, Long> ofSession = pending.get(command.session());
    if (ofSession != null) {
      ofSession.replace(command.sequence(), UNKNOWN);
    }
  }

  /** Drops a session's requests when it has ended or lost its newest attachment at this node. */
  void forget(SessionId session) {
    pending.remove(session);
  }

  private boolean forget(SessionId session, long sequence) {
    TreeMap<Long, Long> ofSession = pending.get(session);
    if (ofSession == null || ofSession.remove(sequence) == null) {
      return false;
    }
    if (ofSession.isEmpty()) {
      pending.remove(session);
    }
    return true;
  }
}
