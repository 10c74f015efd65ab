package dev.incumbent.core.session;

import dev.incumbent.election.CoordinatorHealth.State;
import dev.incumbent.error.Failure;
import java.util.Optional;

/**
 * Derives the coordinator's availability from the client's streams and renewals. It is evaluated
 * after every event and reported when it changes. The first report waits until every node has
 * rejected the client, or none has responded for a long time. A new cause of the same state is
 * reported at a limited rate. Not thread-safe.
 */
final class AvailabilityTracker {
  /** A shorter silence may only mean that this machine is busy. */
  private static final long SILENCE_NANOS = 30_000_000_000L;

  private static final long NEW_CAUSE_NANOS = 5_000_000_000L;
  private static final ClientTimers.Key TIMER = new ClientTimers.Key(ClientTimers.Kind.CAUSE, 0);

  private final ClientStep step;
  private final NodeLinks links;
  private final SessionProtocol session;
  private final ClientLease lease;
  private final long startedNanos;

  /**
   * The state last reported. It starts as {@code UNREACHABLE}, so that starting up is no change.
   */
  private State reported = State.UNREACHABLE;

  /**
   * Whether any report was made. Until then, being unreachable is normal for a client that starts,
   * and is not reported without evidence.
   */
  private boolean hasReported;

  /** The explanation in the last report, to notice a new cause of the same state. */
  private String reportedWhy = "";

  /**
   * When the last report was made; a new cause waits five seconds from then. Valid if {@link
   * #hasReported}.
   */
  private long reportedNanos;

  /**
   * Why the store currently rejects this client's login or calls, as the host reported it. A
   * rejection by a node of the built-in cluster comes from the links instead.
   */
  private Optional<String> denial = Optional.empty();

  /** The denial, from either source, at the last report. A change is reported without delay. */
  private Optional<String> reportedDenial = Optional.empty();

  AvailabilityTracker(
      ClientStep step, NodeLinks links, SessionProtocol session, ClientLease lease) {
    this.step = step;
    this.links = links;
    this.session = session;
    this.lease = lease;
    startedNanos = step.nanos();
  }

  /** Records why the store rejects this client's login or calls; empty once it accepts them. */
  void denied(Optional<String> cause) {
    denial = cause;
  }

  /** To its users, a suspension is like a store that rejects writes. */
  private Optional<String> storeDenial() {
    return denial.or(() -> step.suspension);
  }

  void assess() {
    State state = state();
    Optional<String> cause = denial();
    if (state != reported
        || !cause.equals(reportedDenial)
        || (hasReported ? isNewCauseDue() : canExplain())) {
      reported = state;
      reportedDenial = cause;
      hasReported = true;
      reportedWhy = why(state);
      reportedNanos = step.nanos();
      step.timers().cancel(TIMER);
      step.act(new ClientAction.Availability(state, reportedWhy, cause.isPresent()));
    }
  }

  private boolean isNewCauseDue() {
    if (why(reported).equals(reportedWhy)) {
      return false;
    }
    step.timers().set(TIMER, reportedNanos + NEW_CAUSE_NANOS, () -> {});
    return step.nanos() - reportedNanos >= NEW_CAUSE_NANOS;
  }

  private Optional<String> denial() {
    return storeDenial().or(() -> links.denial().map(Failure::message));
  }

  private boolean canExplain() {
    return links.allTurnedDown() || step.nanos() - startedNanos >= SILENCE_NANOS;
  }

  private State state() {
    if (session.isClosed()) {
      return State.CLOSED;
    }
    if (!links.anyUp()) {
      return State.UNREACHABLE;
    }
    return links.main().isPresent() && !isSilent() && storeDenial().isEmpty()
        ? State.AVAILABLE
        : State.DEGRADED;
  }

  /** Whether renewals have gone unanswered for too long. A connection alone is not availability. */
  private boolean isSilent() {
    return session.isOpen() && (lease.inJeopardy() || lease.lease().isEmpty());
  }

  private String why(State state) {
    return switch (state) {
      case AVAILABLE -> "";
      case CLOSED -> "the client is closed";
      case DEGRADED ->
          storeDenial()
              .orElseGet(() ->
                  links.main().isPresent()
                      ? "recent renewals have not been acknowledged"
                      : links.unreachable().message());
      case UNREACHABLE -> denial().orElseGet(() -> links.unreachable().message());
    };
  }
}
