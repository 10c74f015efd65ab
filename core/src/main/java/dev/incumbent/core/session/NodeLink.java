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

  /**
   * The number of the current connection. In {@code WAITING} it is that of the lost one. The host
   * puts it on each message, so a late one from an earlier connection finds no link.
   */
  private long connection;

  /**
   * When the node welcomed this connection. Valid in {@code UP}. Only a stream that lasted a second
   * resets the backoff, so that a node that accepts and then drops is not flooded.
   */
  private long upSinceNanos;

  /** When the last message arrived, or when the connection was started if none has. */
  private long heardAtNanos;

  /** When {@link #refusal} arrived. Valid while that is present. */
  private long refusedAtNanos;

  /**
   * How many checks of {@link SilentStreamProbe} have found it silent since {@link #heardAtNanos}.
   */
  private int silences;

  /**
   * The cluster's addresses in this node's last {@code Welcome}. The main node's list decides which
   * learned addresses are forgotten.
   */
  private List<String> members = List.of();

  /**
   * Whether the node has rejected or closed a connection since the link was last up. Unlike a
   * timeout, that cannot be caused by this machine being busy.
   */
  private boolean turnedDown;

  /**
   * Whether the last connection ended before it was up, for any reason. Losing a stream that was up
   * does not count, because the reconnect may succeed.
   */
  private boolean failed;

  /**
   * Whether that attempt ended within 250 ms of its start or last message, as at a closed port, and
   * so not by a timeout. Valid only if {@link #failed}.
   */
  private boolean failedFast;

  /** Whether the host has ever reported a TLS handshake for this link; never cleared. */
  private boolean usesTls;

  /**
   * Why either side rejected the other's credential, if the last connection ended that way. It
   * lasts through the next attempt, until that is up or ends.
   */
  private Optional<String> denial = Optional.empty();

  /**
   * The message of the node's last {@code Refused}. It is dropped when a connection is lost ten
   * seconds or more after it, so it may be present while the link is up.
   */
  private Optional<String> refusal = Optional.empty();

  /** Why the last connection ended, for messages. Outdated while the link is up. */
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
    refusal = refusal.filter(_ -> nowNanos - refusedAtNanos < REFUSAL_LASTS_NANOS);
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
