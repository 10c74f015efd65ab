package dev.incumbent.core.session;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.access.OperationPermissions;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.PendingRequest.Sink;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the session's changes, retrying each under the same number until it gets a reply (S-9).
 *
 * <p>Errors: a change was definitely not applied if every attempt was rejected before it reached
 * the log. If any attempt may have got further, the result is {@code OUTCOME_UNKNOWN}.
 *
 * <p>Limits: at most 1,024 numbers lie between the oldest unanswered request and the newest, and
 * fewer are in flight while replies are slow ({@link RequestWindow}). Up to 16,384 further requests
 * wait ({@link RequestQueue}), and any more fail with {@code UNAVAILABLE}. Not thread-safe.
 *
 * <p>The table names predicates of {@link PendingRequest}. A dash means that the request is
 * removed.
 *
 * <pre>
 * isNumbered  event                                       next   action
 * false       session open, node up, window not full      true   assign a number, send
 * false       the same, in a backlog, about to time out   -      fail as not sent
 * true        new Raft leader                             true   resend there with the same number
 * true        no reply for one to two TTLs                true   the same
 * true        Response OUTCOME_UNKNOWN (see below)        false  reissue after a backoff, with a new number
 * true        Response CONTENDED                          false  the same
 * true        Response WATCHING                           false  the same, after at most 100 ms
 * true        rejected 3 times by a store, others wait    false  the same
 * true        any other Response                          -      complete
 * true        RequestRefused NOT_LEADER or UNAVAILABLE    true   resend to a new leader, or after a backoff
 * true        RequestRefused NO_QUORUM, isInternal        true   the same
 * true        RequestRefused NO_QUORUM, mayBeApplied      true   the same
 * true        other RequestRefused, user's, mayBeApplied  -      fail as unknown
 * true        other RequestRefused                        -      fail with the rejection
 * any         timeout                                     -      fail; as unknown if mayBeApplied
 * any         session ended, isInternal                   -      drop it; its sender learns of the end itself
 * true        session ended, mayBeApplied                 -      fail as unknown
 * any         session ended otherwise                     false  number it in the next session
 * </pre>
 *
 * <p>After an unknown outcome, a request is reissued only if it names the leadership or queue
 * position that it concerns, and is idempotent. Otherwise, while its outcome is unknown, the
 * session could hold something that its client has given up, and renew it forever.
 */
final class ClientRequests {
  static final int MAX_PENDING = 16_384;

  private static final int MAX_REJECTIONS = 3;

  /** A request that awaits a watch backs off as after this many failures: 50 to 100 ms. */
  private static final int WATCH_BACKOFF = 2;

  /** The resend timer. A log entry can be lost before it reaches a majority without any error. */
  private static final ClientTimers.Key AGAIN =
      new ClientTimers.Key(ClientTimers.Kind.REQUEST_AGAIN, 0);

  private final ClientStep step;
  private final NodeLinks links;
  private final RequestRetries retries;
  private final RequestWindow window;
  private final RequestQueue queue;

  /**
   * Every request without a result, by id and so oldest first. Each is either in {@link #queue} or
   * in {@link #bySequence}.
   */
  private final TreeMap<Long, PendingRequest> pending = new TreeMap<>();

  /**
   * The pending requests that have a sequence number in this session. The lowest one limits what is
   * acknowledged, so the coordinator keeps every reply that a resend may need (S-9).
   */
  private final TreeMap<Long, PendingRequest> bySequence = new TreeMap<>();

  /**
   * The keys of {@link #bySequence} that do not count against the window: see {@link #mayWatch}.
   */
  private final TreeSet<Long> watching = new TreeSet<>();

  /**
   * The session in which requests are numbered. Empty until it is open, and from its end until the
   * next one is; requests only queue meanwhile.
   */
  private Optional<SessionId> session = Optional.empty();

  /**
   * The id of the newest request. Unlike a sequence number, an id is never sent, and stays the same
   * across reissues and sessions.
   */
  private long lastId;

  /** The highest sequence number used in {@link #session}; 0 for none. */
  private long lastSequence;

  /** How many of {@link #pending} are releases, so that {@link #backlog} need not count them. */
  private int releases;

  /**
   * Whether a numbered request may be marked for a resend that has not happened, as while no node
   * is up. It spares {@link #pump}, which runs after every event, a walk over all of them.
   */
  private boolean anyToBeSentAgain;

  /**
   * Whether the client has closed. Nothing is pending then, and a new request fails immediately.
   */
  private boolean closed;

  ClientRequests(ClientStep step, NodeLinks links) {
    this.step = step;
    this.links = links;
    retries = new RequestRetries(step);
    queue = new RequestQueue(step);
    window = new RequestWindow(step.settings().ttlNanos());
  }

  /**
   * Submits one of the protocol's own changes, and retries it until it is answered or abandoned.
   */
  PendingRequest submit(Operation operation, Sink sink) {
    return add(new PendingRequest(++lastId, operation, sink, true, step.nanos()));
  }

  /** Submits a user's change, subject to the configured timeout. */
  void submitForUser(Operation operation, Sink sink) {
    if (pending.size() >= MAX_PENDING) {
      sink.failed(RequestFailures.tooMany(pending.size(), MAX_PENDING));
      return;
    }
    PendingRequest request =
        add(new PendingRequest(++lastId, operation, sink, false, step.nanos()));
    OptionalLong timeout = step.settings().timeoutNanos();
    if (timeout.isPresent() && pending.containsKey(request.id())) {
      step.after(request.timer(), timeout.getAsLong(), () -> timedOut(request));
    }
  }

  /**
   * Drops a request if it was definitely not appended. Otherwise it returns false, and the request
   * fails if that becomes certain later.
   */
  boolean withdraw(PendingRequest request) {
    if (pending.containsKey(request.id()) && request.mayBeApplied()) {
      request.markUnwanted();
      return false;
    }
    remove(request);
    return true;
  }

  /** Starts sending in a newly opened session, whose sequence numbers start at 1. */
  void opened(SessionId id) {
    session = Optional.of(id);
    lastSequence = 0;
    pump();
  }

  /** Resends unanswered requests after the session has attached to the Raft leader. */
  void attachedAtMain() {
    retries.reset();
    sendAgain(_ -> true);
  }

  /** Fails users' unsent changes immediately, because no session can be opened (S-10). */
  void openRefused(Failure failure) {
    for (PendingRequest request : new ArrayList<>(pending.values())) {
      if (!request.isInternal() && !request.mayBeApplied()) {
        fail(request, failure);
      }
    }
  }

  /**
   * Fails each unsent change with the permission it needs, because the credential permits no
   * changes.
   */
  void denied(String credential) {
    for (PendingRequest request : new ArrayList<>(pending.values())) {
      if (pending.containsKey(request.id()) && !request.mayBeApplied()) {
        fail(request, OperationPermissions.required(request.operation()).deniedTo(credential));
      }
    }
  }

  /**
   * A campaign waits for the main node's reply, which is ordered among the session's grants (see
   * {@link CandidacyProtocol}). A former leader's can overtake them. The request is resent anyway.
   */
  void answered(ServerMessage.Response message, boolean isFromMain) {
    PendingRequest request = find(message.session(), message.sequence());
    if (request == null || (!isFromMain && request.operation() instanceof Operation.Campaign)) {
      return;
    }
    request.replied(message.result());
    boolean postponed = request.postponement().isPresent();
    if (!postponed && !watching.contains(request.sequence())) {
      window.answered(request, step.nanos());
    }
    if (postponed ? !request.isUnwanted() : request.isReissuedAfter(message.result())) {
      reissue(request);
      return;
    }
    retries.reset();
    remove(request);
    request.sink().answered(message.result());
    pump();
  }

  void refused(ServerMessage.RequestRefused message) {
    PendingRequest request = find(message.session(), message.sequence());
    if (request == null) {
      return;
    }
    request.refused();
    Failure failure = message.failure();
    if (isTried(request, failure.code()) && (!request.isUnwanted() || request.mayBeApplied())) {
      retries.later(this::retry);
    } else if (request.isInternal() || !request.mayBeApplied()) {
      fail(request, failure);
    } else {
      fail(request, RequestFailures.unknown("the last attempt was rejected: " + failure.message()));
    }
  }

  /** Handles the end of the session. A change that was sent in it has an unknown outcome. */
  void sessionGone() {
    session = Optional.empty();
    List<PendingRequest> all = new ArrayList<>(pending.values());
    bySequence.clear();
    watching.clear();
    all.forEach(queue::remove);
    for (PendingRequest request : all) {
      if (request.isInternal()) {
        remove(request);
      } else if (request.mayBeApplied()) {
        fail(request, RequestFailures.unknown("the session ended before the reply arrived"));
      } else {
        request.unnumber();
        queue.add(request);
      }
    }
  }

  /** Fails all pending requests, and sends no more. */
  void close() {
    closed = true;
    step.timers().cancel(AGAIN);
    for (PendingRequest request : new ArrayList<>(pending.values())) {
      fail(
          request,
          request.mayBeApplied()
              ? RequestFailures.unknown("the client was closed before the reply arrived")
              : RequestFailures.closed());
    }
  }

  /** The unanswered requests, unless all of them may be watching a dead holder. */
  Optional<RequestBacklog> backlog() {
    for (PendingRequest oldest : pending.values()) {
      if (oldest.hasFailed() || !(oldest.isWatching() || watching.contains(oldest.sequence()))) {
        return Optional.of(
            new RequestBacklog(
                pending.size(), releases, oldest.election(), oldest.submittedNanos()));
      }
    }
    return Optional.empty();
  }

  /** Sends the waiting requests that the limits allow. */
  void pump() {
    if (session.isEmpty() || pending.isEmpty()) {
      return;
    }
    Optional<NodeLink> link = links.forChanges();
    link.ifPresent(this::sendAll);
  }

  private void sendAll(NodeLink link) {
    if (anyToBeSentAgain) {
      anyToBeSentAgain = false;
      bySequence.values().stream()
          .filter(PendingRequest::isToBeSent)
          .forEach(request -> send(link, request));
    }
    while (lastSequence - acknowledged() < RequestWindow.MAX) {
      PendingRequest request = queue.poll(bySequence.size() - watching.size() < window.size());
      if (request == null) {
        return;
      }
      long waitedNanos = step.nanos() - request.submittedNanos();
      if (!request.isInternal() && isTooLate(waitedNanos)) {
        fail(request, RequestFailures.queuedFor(waitedNanos / 1_000_000));
      } else {
        sendFirst(link, request);
      }
    }
  }

  /**
   * Whether a user's change would time out in flight, while many others wait. Under overload, each
   * would otherwise be sent just before its timeout, and none would succeed.
   */
  private boolean isTooLate(long waitedNanos) {
    long timeoutNanos = step.settings().timeoutNanos().orElse(Long.MAX_VALUE);
    return pending.size() - bySequence.size() > window.size()
        && timeoutNanos - waitedNanos < 2 * Math.min(window.latencyNanos(), timeoutNanos / 8);
  }

  private void sendFirst(NodeLink link, PendingRequest request) {
    if (request.isDeparture()) {
      // Rejected requests of its election would otherwise be retried after it.
      bySequence.values().stream()
          .filter(it -> it.isRejected() && it.election().equals(request.election()))
          .forEach(it -> send(link, it));
    }
    request.number(++lastSequence);
    bySequence.put(lastSequence, request);
    if (mayWatch(request.operation()) && watching.size() < RequestWindow.FIRST) {
      watching.add(lastSequence);
    }
    send(link, request);
  }

  /**
   * Whether a store's node may hold the request for the end of a dead holder's lease or lock delay,
   * or for a roll call. That is no sign of overload, so up to {@value RequestWindow#FIRST} of these
   * bypass the window.
   */
  private boolean mayWatch(Operation operation) {
    return !step.settings().suspects()
        && (operation instanceof Operation.Remove
            || (operation instanceof Operation.Campaign campaign && campaign.onlyIfVacant()));
  }

  private void send(NodeLink link, PendingRequest request) {
    request.sent(step.nanos());
    step.timers()
        .setUnlessEarlier(AGAIN, step.nanos() + step.settings().ttlNanos(), this::askAgain);
    step.send(
        link,
        new ClientMessage.Request(
            session.orElseThrow(), request.sequence(), acknowledged(), request.operation()));
  }

  /** The highest sequence number up to which no reply is needed any more. */
  private long acknowledged() {
    return bySequence.isEmpty() ? lastSequence : bySequence.firstKey() - 1;
  }

  private void reissue(PendingRequest request) {
    freeNumber(request);
    request.reissue();
    queue.addAfterBackoff(request, request.isWatching() ? WATCH_BACKOFF : request.reissues());
  }

  /**
   * A store can reject one election for good, as for a locked row. Its requests then make room for
   * the waiting ones, all together, so that they keep their order (L-8).
   */
  private void reissueRejected() {
    List<PendingRequest> all = List.copyOf(bySequence.values());
    TreeSet<ElectionName> rejected = new TreeSet<>();
    all.stream()
        .filter(it -> it.sends() >= MAX_REJECTIONS)
        .forEach(it -> rejected.add(it.election()));
    all.stream().filter(PendingRequest::mayBeApplied).forEach(it -> rejected.remove(it.election()));
    all.stream().filter(it -> rejected.contains(it.election())).forEach(this::reissue);
  }

  private void retry() {
    if (!step.settings().suspects() && pending.size() > bySequence.size()) {
      reissueRejected();
    }
    sendAgain(PendingRequest::isRejected);
  }

  private void askAgain() {
    long due = step.nanos() - step.settings().ttlNanos();
    if (!bySequence.isEmpty()) {
      step.after(AGAIN, step.settings().ttlNanos(), this::askAgain);
    }
    sendAgain(request -> request.sentNanos() - due <= 0);
  }

  private void sendAgain(Predicate<PendingRequest> which) {
    bySequence.values().stream().filter(which).forEach(PendingRequest::toBeSent);
    anyToBeSentAgain = true;
    pump();
  }

  private PendingRequest add(PendingRequest request) {
    if (closed) {
      request.sink().failed(RequestFailures.closed());
      return request;
    }
    pending.put(request.id(), request);
    releases += request.operation() instanceof Operation.Release ? 1 : 0;
    queue.add(request);
    pump();
    return request;
  }

  private @Nullable PendingRequest find(SessionId id, long sequence) {
    return session.filter(id::equals).isPresent() ? bySequence.get(sequence) : null;
  }

  private void timedOut(PendingRequest request) {
    window.givenUp(request, step.nanos());
    fail(
        request,
        request.mayBeApplied()
            ? RequestFailures.unknown("no response within " + timeoutMillis() + " ms")
            : notSent(request));
  }

  private Failure notSent(PendingRequest request) {
    if (request.postponement().isPresent() && queue.backsOff(request)) {
      return request.postponement().get().failure();
    }
    boolean queued = session.isPresent() && links.forChanges().isPresent();
    return queued ? RequestFailures.queuedFor(timeoutMillis()) : links.unreachable();
  }

  private long timeoutMillis() {
    return step.settings().timeoutNanos().orElse(0) / 1_000_000;
  }

  private void fail(PendingRequest request, Failure failure) {
    remove(request);
    request.sink().failed(failure);
  }

  private void remove(PendingRequest request) {
    if (pending.remove(request.id()) != null && request.operation() instanceof Operation.Release) {
      releases--;
    }
    queue.remove(request);
    freeNumber(request);
    step.timers().cancel(request.timer());
  }

  private void freeNumber(PendingRequest request) {
    if (bySequence.remove(request.sequence(), request)) {
      watching.remove(request.sequence());
    }
  }

  void checkInvariants(SessionId current) {
    queue.checkInvariants(pending.size() - bySequence.size());
    check(session.map(current::equals).orElse(bySequence.isEmpty()), "numbers are of this session");
    check(bySequence.keySet().containsAll(watching), "only a numbered request watches");
    check(bySequence.isEmpty() || step.timers().isSet(AGAIN), "an unanswered request is resent");
    check(lastSequence - acknowledged() <= RequestWindow.MAX, "the coordinator keeps every reply");
    check(!closed || pending.isEmpty(), "no request outlives the client");
  }

  /** Whether a rejected request is retried instead of failed. */
  private static boolean isTried(PendingRequest request, FailureCode code) {
    return switch (code) {
      case NOT_LEADER, UNAVAILABLE -> true;
      case NO_QUORUM -> request.isInternal() || request.mayBeApplied();
      case STALE_TOKEN, REJECTED, COMPARE_FAILED, NOT_FOUND, OUTCOME_UNKNOWN, LEADERSHIP_LOST ->
          false;
    };
  }

  /**
   * Schedules retries of rejected changes, with exponential backoff and jitter (L-5). Not
   * thread-safe.
   */
  private static final class RequestRetries {
    private static final ClientTimers.Key TIMER =
        new ClientTimers.Key(ClientTimers.Kind.REQUEST_RETRY, 0);
    private static final long BASE_NANOS = 25_000_000;
    private static final long CAP_NANOS = 1_000_000_000;

    private final ClientStep step;
    private final Backoff backoff;

    /**
     * Whether the timer is set. One attempt resends all rejected requests, so further rejections
     * must neither postpone it nor lengthen the backoff.
     */
    private boolean isScheduled;

    RequestRetries(ClientStep step) {
      this.step = step;
      backoff = new Backoff(step.random(), BASE_NANOS);
    }

    /** Resets the backoff after a reply or a change of leader. */
    void reset() {
      backoff.reset();
    }

    /** Schedules the next attempt, unless one is already scheduled. */
    void later(Runnable attempt) {
      if (!isScheduled) {
        isScheduled = true;
        long cap = Math.min(CAP_NANOS, step.settings().ttlNanos() / 4);
        step.after(TIMER, BASE_NANOS + backoff.nextNanos(cap), () -> attempt(attempt));
      }
    }

    private void attempt(Runnable attempt) {
      isScheduled = false;
      attempt.run();
    }
  }

  /** The failures reported for changes that got no reply. */
  private static final class RequestFailures {
    private RequestFailures() {}

    static Failure closed() {
      return Failure.of(FailureCode.UNAVAILABLE, "the client is closed");
    }

    static Failure unknown(String why) {
      return Failure.of(
          FailureCode.OUTCOME_UNKNOWN, "the change was applied either once or not at all: " + why);
    }

    static Failure tooMany(int waiting, int allowed) {
      return new Failure(
          FailureCode.UNAVAILABLE,
          waiting + " changes are already waiting; the limit is " + allowed,
          Integer.toString(waiting),
          "up to " + allowed);
    }

    /** The change was never sent, although a node was available. */
    static Failure queuedFor(long millis) {
      return Failure.of(
          FailureCode.UNAVAILABLE,
          "not sent within "
              + millis
              + " ms: earlier changes of this session are still waiting for a reply");
    }
  }

  /** A sink that runs the same action whatever the result. */
  record AnyAnswer(Runnable then) implements Sink {
    @Override
    public void answered(OperationResult result) {
      then.run();
    }

    @Override
    public void failed(Failure failure) {
      then.run();
    }
  }

  /** Completes a user's call with the result of its change. */
  record CallSink(ClientStep step, long call) implements Sink {
    @Override
    public void answered(OperationResult result) {
      step.act(
          result instanceof OperationResult.Failed failed
              ? new ClientAction.Fail(call, failed.failure())
              : new ClientAction.Answer(call, result));
    }

    @Override
    public void failed(Failure failure) {
      step.act(new ClientAction.Fail(call, failure));
    }
  }

  /** A sink that discards the result. */
  static final class IgnoredAnswer implements Sink {
    @Override
    public void answered(OperationResult result) {}

    @Override
    public void failed(Failure failure) {}
  }
}
