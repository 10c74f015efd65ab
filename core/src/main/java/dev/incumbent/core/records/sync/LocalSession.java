package dev.incumbent.core.records.sync;

import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.error.Failure;
import dev.incumbent.session.SessionId;
import java.util.TreeMap;

/**
 * The client's session, which exists only in this process, with its numbered events and replies.
 *
 * <p>Guarantees: lease rule 5 (each event increments the change number) and S-9 (a reply is kept
 * until the session acknowledges it). In the store, the session appears only through its
 * candidacies and leaderships.
 */
public final class LocalSession {
  /** The connection of the {@code LockSweep}'s session, which has no client. */
  public static final long SWEEP = Long.MIN_VALUE;

  private final RecordStep step;
  private final SessionId id;
  private final long ttlMillis;
  private final String client;

  /**
   * The replies by sequence number, until the client acknowledges them. A retry gets the same one.
   */
  private final TreeMap<Long, OperationResult> answers = new TreeMap<>();

  /** How often each unacknowledged request has arrived since its last rejection. */
  private final TreeMap<Long, Integer> attempts = new TreeMap<>();

  /**
   * The connection on which the client last named this session, and which gets all its messages.
   */
  private long connection;

  /**
   * The number of events sent so far. A renewal's reply carries it, and the client extends its
   * lease only once it has processed that many.
   */
  private long change;

  /** Whether the client has asked to close. The session then wins nothing, and does not rejoin. */
  private boolean closing;

  public LocalSession(
      RecordStep step, long connection, SessionId id, long ttlMillis, String client) {
    this.step = step;
    this.connection = connection;
    this.id = id;
    this.ttlMillis = ttlMillis;
    this.client = client;
  }

  public SessionId id() {
    return id;
  }

  public long ttlMillis() {
    return ttlMillis;
  }

  String client() {
    return client;
  }

  boolean isSweep() {
    return connection == SWEEP;
  }

  public long change() {
    return change;
  }

  /** Sends all further messages on this connection. */
  public void attach(long newConnection) {
    connection = newConnection;
  }

  public void close() {
    closing = true;
  }

  public boolean isClosing() {
    return closing;
  }

  public void send(ServerMessage message) {
    step.send(connection, message);
  }

  void emit(SessionEvent event) {
    change++;
    send(new ServerMessage.Event(id, change, event));
  }

  boolean hasAnswered(long sequence) {
    return answers.containsKey(sequence);
  }

  public void answer(long sequence, OperationResult result) {
    answers.put(sequence, result);
    send(new ServerMessage.Response(id, sequence, result));
  }

  /**
   * Rejects a request that was definitely not applied, once for each attempt. The client would
   * otherwise wait for the other attempts, and their number would block its session (L-8).
   */
  void refuse(long sequence, Failure failure) {
    for (int i = attempts.getOrDefault(sequence, 1); i > 0; i--) {
      send(new ServerMessage.RequestRefused(id, sequence, failure));
    }
    attempts.remove(sequence);
  }

  /**
   * Resends the stored reply to this request. Without one, counts the attempt and returns false.
   */
  public boolean answersAgain(long sequence, long acknowledged) {
    answers.headMap(acknowledged, true).clear();
    attempts.headMap(acknowledged, true).clear();
    OperationResult answer = answers.get(sequence);
    if (answer != null) {
      send(new ServerMessage.Response(id, sequence, answer));
    } else {
      attempts.merge(sequence, 1, Integer::sum);
    }
    return answer != null;
  }
}
