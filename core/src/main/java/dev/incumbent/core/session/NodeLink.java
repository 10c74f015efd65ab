package dev.incumbent.core.session;

import java.util.List;
import java.util.Optional;

/**
 * The stream to one node, across reconnects. Not thread-safe.
 *
 * <pre>
 * state     event                          next      action
 * WAITING   backoff elapsed                GREETING  connect, Hello
 * GREETING  Welcome from the same cluster  UP        notify the listener
 * GREETING  no Welcome in time             WAITING   disconnect
 * GREETING  Refused, or another cluster    WAITING   disconnect, maximum backoff
 * any       credential rejected            WAITING   disconnect, maximum backoff
 * UP        Moving                         WAITING   disconnect, notify the listener
 * any       disconnected                   WAITING   reconnect immediately if it was up for 1 s, else back off
 * </pre>
 */
final class NodeLink {
  private static final long LONG_UP_NANOS = 1_000_000_000;
  private static final long FAST_FAILURE_NANOS = 250_000_000;

  /** A refusal says more than a timeout, but only while it may still be the cause. */
  private static final long REFUSAL_LASTS_NANOS = 10_000_000_000L;

  /** The state of the connection. */
  enum State {
    WAITING,
    GREETING,
    UP
  }

  private final String address;
  private final long number;
  private final Backoff backoff;
  private State state = State.WAITING;
  private long connection;
  private long upSinceNanos;
  private long heardAtNanos;
  private long refusedAtNanos;
  private int silences;
  private List<String> members = List.of();
  private boolean turnedDown;
  private boolean failed;
  private boolean failedFast;
  private boolean usesTls;
  private Optional<String> denial = Optional.empty();
  private Optional<String> refusal = Optional.empty();
  private String lastError = "not connected yet";

  NodeLink(String address, long number, Backoff backoff) {
    this.address = address;
    this.number = number;
    this.backoff = backoff;
  }

  String address() {
    return address;
  }

  ClientTimers.Key timer() {
    return new ClientTimers.Key(ClientTimers.Kind.LINK, number);
  }

  long connection() {
    return connection;
  }

  boolean isUp() {
    return state == State.UP;
  }

  boolean isGreeting() {
    return state == State.GREETING;
  }

  void shakesHands() {
    usesTls = true;
  }

  /** Whether it is connecting with TLS, and no attempt has failed. The link's timer bounds this. */
  boolean isSecuring() {
    return usesTls && isGreeting() && !failed;
  }

  boolean isWaiting() {
    return state == State.WAITING;
  }

  /** A human-readable reason why the last connection failed. */
  String lastError() {
    return lastError;
  }

  /** Whether the node has rejected or closed a connection since the link was last up. */
  boolean isTurnedDown() {
    return turnedDown;
  }

  void turnDown() {
    turnedDown = true;
  }

  Optional<String> refusal() {
    return refusal;
  }

  void refused(String why) {
    turnDown();
    refusal = Optional.of(why);
    refusedAtNanos = heardAtNanos;
  }

  /** Whether a connection has failed since the link was last up. */
  boolean hasFailed() {
    return failed;
  }

  /** Whether the node may only be slow: the last attempt, if any, was not rejected immediately. */
  boolean isSlow() {
    return !failed || !failedFast;
  }

  /** Why a credential was rejected, if that is how the last connection ended. */
  Optional<String> denial() {
    return denial;
  }

  void denied(String why) {
    turnDown();
    denial = Optional.of(why);
  }

  long heardAtNanos() {
    return heardAtNanos;
  }

  void heard(long nowNanos) {
    heardAtNanos = nowNanos;
    silences = 0;
  }

  /** Counts a probe that found the node silent. Returns the count since its last message. */
  int countSilence() {
    return ++silences;
  }

  void greeting(long newConnection, long nowNanos) {
    state = State.GREETING;
    connection = newConnection;
    heard(nowNanos);
  }

  void up(long nowNanos) {
    state = State.UP;
    turnedDown = false;
    failed = false;
    denial = Optional.empty();
    upSinceNanos = nowNanos;
  }

  /** The backoff for reconnecting. */
  Backoff backoff() {
    return backoff;
  }

  /**
   * Returns to {@code WAITING}. The result is true if the link was up long enough to reconnect
   * immediately.
   */
  boolean lost(String why, long nowNanos) {
    boolean wasUpForLong = state == State.UP && nowNanos - upSinceNanos >= LONG_UP_NANOS;
    failed = state != State.UP;
    failedFast = failed && nowNanos - heardAtNanos < FAST_FAILURE_NANOS;
    denial = Optional.empty();
    state = State.WAITING;
    lastError = why;
    refusal = refusal.filter(it -> nowNanos - refusedAtNanos < REFUSAL_LASTS_NANOS);
    if (wasUpForLong) {
      backoff.reset();
    }
    return wasUpForLong;
  }

  /** The members' addresses as this node last listed them. */
  List<String> members() {
    return members;
  }

  void members(List<String> addresses) {
    members = addresses;
  }
}
