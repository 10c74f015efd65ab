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
 * request      event                                     next         sent
 * -            arrives, and may go to the log            under way    -
 * -            arrives; no quorum, not the leader, over
 *              a bound, bad input                        -            RequestRefused
 * under way    arrives again in the same term            under way    -
 * under way    its command is applied, in any term       -            Response
 * queued       quorum or leadership lost                 -            RequestRefused
 * in flight    its entry surely not appended             -            RequestRefused
 * in flight    its entry's outcome unknown; term ended   unknown      -
 * unknown      arrives again                             under way    -
 * unknown      its command is applied after all          -            Response
 * any          its session ended, or left this node      -            -
 * </pre>
 *
 * <p>A rejection applies to one attempt only. A request number that has a stored reply is never
 * rejected as invalid; the stored reply is sent instead.
 */
final class RequestTable {
  /** Under way in the term with this number, or of unknown outcome. */
  private static final long UNKNOWN = 0;

  private final HostState state;
  private final HostActionList actions;
  private final Attachments attachments;
  private final ProposalQueue proposals;

  /** By session and number: the term in which it is under way, or {@link #UNKNOWN}. */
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
    pending.computeIfAbsent(session, s -> new TreeMap<>()).put(request.sequence(), state.term());
    proposals.propose(command);
  }

  private Optional<Failure> refusal(Command.Sequenced command, int underWay) {
    long outstanding = Math.max(command.sequence() - command.acknowledged(), underWay + 1L);
    if (command.acknowledged() < 0 || command.sequence() <= command.acknowledged()) {
      return Optional.of(
          Failure.rejected(
              "request number",
              Long.toString(command.sequence()),
              "above the last acknowledged one, " + command.acknowledged()));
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
   * Clients ask for an election's stored name before they campaign; those of an earlier version do
   * not, and would make a second election that people take for the first. Decided before the log,
   * because JVMs may know other forms.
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

  /** Both look alike: only the numbers of their characters tell them apart. */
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
   * A preference waits while its election is paused, or is about to be. That is decided before the
   * log, because every release must apply a logged preference alike.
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

  /** L-4: a named successor that is not attached here is passed over. */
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

  /** The log says how far the floor is raised, in words that every version reads. */
  private static Operation asDecided(Operation operation) {
    return operation instanceof Operation.Operate operate
            && operate.act() instanceof OperatorAct.RaiseFloor raise
        ? new Operation.Operate(operate.election(), new OperatorAct.RaiseFloor(raise.above()))
        : operation;
  }

  /** A command was applied here, whoever submitted it: whoever waits for it is answered. */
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
        .ifPresent(
            stream ->
                actions.send(stream, new ServerMessage.RequestRefused(session, sequence, failure)));
  }

  /** It was surely not submitted, or surely not appended. */
  void surelyNot(Command.Sequenced command, Failure failure) {
    if (forget(command.session(), command.sequence())) {
      refuse(command.session(), command.sequence(), failure);
    }
  }

  /** Its entry may yet be applied: it stays attributable, and may be asked for again. */
  void unknown(Command.Sequenced command) {
    TreeMap<Long, Long> ofSession = pending.get(command.session());
    if (ofSession != null) {
      ofSession.replace(command.sequence(), UNKNOWN);
    }
  }

  /** The session has ended, or its newest attachment here is gone: nobody is to be answered. */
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
