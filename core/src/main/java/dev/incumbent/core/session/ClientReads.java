package dev.incumbent.core.session;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Sends reads to the main node, to any node, or to a specific one. Reads change nothing, so they
 * are retried on another node when a stream is lost. An election that is not found under its name
 * is looked up under the name's other {@linkplain ElectionName#forms forms}.
 *
 * <p>Errors: {@code NO_QUORUM} if a node reports it or no leader appeared in time, and {@code
 * UNAVAILABLE} if no node replied in time. At most 16,384 reads can be pending. Not thread-safe.
 */
final class ClientReads {
  static final int MAX_PENDING = 16_384;

  private static final ClientTimers.Key RETRY =
      new ClientTimers.Key(ClientTimers.Kind.READ_RETRY, 0);
  private static final long RETRY_NANOS = 50_000_000;

  /** How long one node may take to report its status. */
  private static final long MAX_STATUS_NANOS = 2_000_000_000;

  /** Receives the result of a read. */
  private interface Sink {
    void answered(ServerMessage.ReadAnswer answer);

    void failed(Failure failure);

    /** Whether the read is retried until there is a quorum. */
    default boolean isPatient() {
      return false;
    }
  }

  /** Completes a user's call. */
  private record CallSink(ClientStep step, long call) implements Sink {
    @Override
    public void answered(ServerMessage.ReadAnswer answer) {
      step.act(new ClientAction.AnswerRead(call, answer));
    }

    @Override
    public void failed(Failure failure) {
      step.act(new ClientAction.Fail(call, failure));
    }
  }

  /** Reports the name under which an election is stored. */
  private record NameSink(
      ElectionName asked, Consumer<ElectionName> found, Consumer<Failure> refused) implements Sink {
    @Override
    public void answered(ServerMessage.ReadAnswer answer) {
      found.accept(
          answer.answer() instanceof Answer.Elections elections && !elections.views().isEmpty()
              ? elections.views().getFirst().election()
              : asked.composed());
    }

    @Override
    public void failed(Failure failure) {
      refused.accept(failure);
    }

    @Override
    public boolean isPatient() {
      return true;
    }
  }

  private static final class Pending {
    final long id;
    final ClientEvent.Ask ask;
    final Sink sink;

    /** The Unicode forms of the election's name that are still to be tried if it is not found. */
    final ArrayDeque<ElectionName> otherForms = new ArrayDeque<>();

    /**
     * How much of an answer in pieces has arrived from {@link #askedOf}. An empty piece ends it.
     */
    long receivedBytes;

    /**
     * What is sent: the caller's query, or the same for the form of the name that is being tried.
     */
    Query query;

    /**
     * Whether the last timeout found the node's TLS handshake still running. If the read has been
     * sent by the next timeout, it gets one more period, because the node had only part of one.
     */
    boolean wasExtended;

    /**
     * The stream on which its answer is expected. Empty while it waits for a node or for a retry,
     * which is how {@link ClientReads#pump} finds it.
     */
    Optional<NodeLink> askedOf = Optional.empty();

    Pending(long id, ClientEvent.Ask ask, Sink sink) {
      this.id = id;
      this.ask = ask;
      this.sink = sink;
      query = ask.query();
      if (query instanceof Query.Election election) {
        otherForms.addAll(election.name().forms());
        otherForms.remove();
      }
    }

    /**
     * If the election was not found, moves on to the next form of its name. Returns whether it did.
     */
    boolean triesNextForm(Answer answer) {
      boolean isNone = answer instanceof Answer.Elections found && found.views().isEmpty();
      if (!isNone || otherForms.isEmpty()) {
        return false;
      }
      query = new Query.Election(otherForms.remove());
      return true;
    }

    ClientTimers.Key timer() {
      return new ClientTimers.Key(ClientTimers.Kind.READ_TIMEOUT, id);
    }
  }

  private final ClientStep step;
  private final NodeLinks links;

  /** The reads without a result, sent or not, by the id that their answer will carry. */
  private final TreeMap<Long, Pending> pending = new TreeMap<>();

  /** Whether the client has closed. Nothing is pending then, and a new read fails immediately. */
  private boolean closed;

  ClientReads(ClientStep step, NodeLinks links) {
    this.step = step;
    this.links = links;
  }

  /**
   * Starts a read.
   *
   * @param id its number, unique across all streams
   */
  void ask(long id, ClientEvent.Ask ask) {
    Pending read = new Pending(id, ask, new CallSink(step, ask.call()));
    if (begin(read)) {
      startTimeout(read);
    }
  }

  /**
   * Looks up the stored name of an election. A new election gets the composed form (NFC). Waits for
   * a quorum without a timeout.
   *
   * @param refused called if the lookup fails, as when too many reads are pending or the client
   *     closes
   */
  void find(long id, ElectionName name, Consumer<ElectionName> found, Consumer<Failure> refused) {
    Query query = new Query.Election(name);
    begin(
        new Pending(
            id,
            new ClientEvent.Ask(0, query, false, Optional.empty()),
            new NameSink(name, found, refused)));
  }

  private boolean begin(Pending read) {
    if (closed || pending.size() >= MAX_PENDING) {
      read.sink.failed(closed ? closedFailure() : tooMany());
      return false;
    }
    pending.put(read.id, read);
    send(read);
    return true;
  }

  /**
   * Sends the reads that are waiting for a node. Called when a stream opens or the leader changes.
   */
  void pump() {
    pending.values().stream().filter(read -> read.askedOf.isEmpty()).forEach(this::send);
  }

  void down(NodeLink link) {
    for (Pending read : pending.values()) {
      if (read.askedOf.filter(asked -> asked == link).isPresent()) {
        forget(read);
      }
    }
    pump();
  }

  void answered(ServerMessage.ReadAnswer message) {
    Pending read = pending.get(message.id());
    if (read == null) {
      return;
    }
    if (message.answer() instanceof Answer.Piece(Bytes piece) && piece.length() > 0) {
      step.act(new ClientAction.ReadPiece(read.ask.call(), read.receivedBytes, piece));
      read.receivedBytes += piece.length();
      startTimeout(read);
      return;
    }
    if (read.triesNextForm(message.answer())) {
      forget(read);
      send(read);
      return;
    }
    remove(read);
    read.sink.answered(message);
  }

  /** Retries or fails the read. Returns false if the id is not that of a pending read. */
  boolean failed(ServerMessage.ReadFailed message) {
    Pending read = pending.get(message.id());
    if (read == null) {
      return false;
    }
    boolean elsewhere =
        read.ask.node().isEmpty()
            && (message.failure().code() == FailureCode.NOT_LEADER
                || message.failure().code() == FailureCode.UNAVAILABLE);
    boolean later = read.sink.isPatient() && message.failure().code() == FailureCode.NO_QUORUM;
    if (elsewhere || later) {
      forget(read);
      long wait = later ? RequestIds.RETRY_NANOS : RETRY_NANOS;
      step.timers().setUnlessEarlier(RETRY, step.nanos() + wait, this::pump);
    } else {
      fail(read, message.failure());
    }
    return true;
  }

  /** Fails users' reads because no node accepts the client's credential. */
  void denied(Failure failure) {
    pending.values().stream()
        .filter(read -> !read.sink.isPatient())
        .toList()
        .forEach(read -> fail(read, failure));
  }

  void close() {
    closed = true;
    failAll(closedFailure());
  }

  void failAll(Failure failure) {
    new ArrayList<>(pending.values()).forEach(read -> fail(read, failure));
  }

  private void send(Pending read) {
    ClientEvent.Ask ask = read.ask;
    Optional<NodeLink> link;
    if (ask.node().isPresent()) {
      link = links.at(ask.node().get()).filter(NodeLink::isUp);
    } else {
      link = ask.stale() ? links.mainOrAnyUp() : links.forChanges();
    }
    link.ifPresent(to -> {
      read.askedOf = link;
      step.send(to, new ClientMessage.Read(read.id, read.query, ask.stale()));
    });
  }

  private void startTimeout(Pending read) {
    OptionalLong timeout = step.settings().timeoutNanos();
    if (read.ask.node().isPresent()) {
      timeout = OptionalLong.of(Math.min(timeout.orElse(MAX_STATUS_NANOS), MAX_STATUS_NANOS));
    }
    if (timeout.isPresent()) {
      step.after(read.timer(), timeout.getAsLong(), () -> timedOut(read));
    }
  }

  /**
   * A cold JVM's first TLS handshake can take longer than a node has for its status. The node then
   * gets one more period after the one in which the handshake ended.
   */
  private void timedOut(Pending read) {
    boolean hasTime = step.settings().timeoutNanos().orElse(Long.MAX_VALUE) > MAX_STATUS_NANOS;
    boolean securing =
        hasTime && read.ask.node().flatMap(links::at).filter(NodeLink::isSecuring).isPresent();
    if (securing || (read.wasExtended && read.askedOf.isPresent())) {
      read.wasExtended = securing;
      startTimeout(read);
    } else {
      fail(read, silent(read));
    }
  }

  private Failure silent(Pending read) {
    if (read.ask.node().isEmpty()) {
      return links.unreachable();
    }
    String address = read.ask.node().get();
    String why =
        links
            .at(address)
            .filter(link -> !link.isUp())
            .map(NodeLink::lastError)
            .orElse("the request timed out");
    boolean slow = links.at(address).filter(NodeLink::isSlow).isPresent();
    return new Failure(
        FailureCode.UNAVAILABLE,
        "node " + address + " is not responding: " + why,
        "",
        slow ? "an answer within the timeout" : "");
  }

  /** Resets the read's node and partial answer, so that it can be sent again. */
  private static void forget(Pending read) {
    read.askedOf = Optional.empty();
    read.receivedBytes = 0;
  }

  private void fail(Pending read, Failure failure) {
    remove(read);
    read.sink.failed(failure);
  }

  private void remove(Pending read) {
    pending.remove(read.id);
    step.timers().cancel(read.timer());
  }

  void checkInvariants() {
    for (Pending read : pending.values()) {
      check(read.askedOf.map(NodeLink::isUp).orElse(true), "no read waits on a lost stream");
    }
    check(!closed || pending.isEmpty(), "no read outlives the client");
  }

  private static Failure closedFailure() {
    return Failure.of(FailureCode.UNAVAILABLE, "the client is closed");
  }

  private static Failure tooMany() {
    return new Failure(
        FailureCode.UNAVAILABLE,
        MAX_PENDING + " reads are already waiting; the limit is " + MAX_PENDING,
        Integer.toString(MAX_PENDING),
        "up to " + MAX_PENDING);
  }
}
