package dev.incumbent.fencing;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Names;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.internal.RejectedWrites;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The claim, creation and move of a fence whose store can replace one record atomically. A subclass
 * supplies the read and the compare-and-set, and makes each write conditional on the same record.
 *
 * <p>It takes no lock, so a paused process delays no claim (S-3, S-4). Thread-safe.
 */
public abstract class CompareAndSetFence implements ManagedFence {
  private static final Pattern RECORD =
      Pattern.compile(
          "token: (0|[1-9]\\d{0,15})\ngrant: ([0-9a-f]{32}|)\ncluster: (.+)\nelection: (.+)\n");

  /** A compare-and-set fails only if another change succeeds, so few attempts are ever needed. */
  private static final int MAX_ATTEMPTS = 100;

  private final String name;
  private final String scope;
  private final Duration timeout;

  /**
   * Creates the fence object, without contacting the store.
   *
   * @param timeout the limit for one request to the store
   */
  protected CompareAndSetFence(String name, String scope, Duration timeout) {
    this.name = Names.require("fence name", name);
    this.scope = scope;
    this.timeout = timeout;
  }

  /**
   * Reads the latest record. If the thread is interrupted, this method and {@link #compareAndSet}
   * keep its interrupt status and throw an {@link IncumbentException}.
   */
  protected abstract Optional<FenceState> read(Duration atMost);

  /**
   * Stores {@code next} if the record still has the space, token and grant of {@code expected}, or
   * is still missing. Compare the content: a store's versions can repeat after a deletion or a
   * restore.
   *
   * @return false if the record differs; nothing was changed
   */
  protected abstract boolean compareAndSet(
      Optional<FenceState> expected, FenceState next, Duration atMost);

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final String scope() {
    return scope;
  }

  /** Returns the limit for one request to the store. */
  protected final Duration timeout() {
    return timeout;
  }

  @Override
  public final Optional<FenceState> findState() {
    return read(timeout);
  }

  /** Connects, and checks that the fence exists. */
  @Override
  public final void rehearse() {
    var _ = findState().orElseThrow(this::missing);
  }

  @Override
  public final boolean create(TokenSpace space) {
    FenceState unclaimed = unclaimed(space, 0);
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      Optional<FenceState> state = findState();
      if (state.isPresent()) {
        state.get().requireSpace(space);
        return false;
      }
      if (compareAndSet(state, unclaimed, timeout)) {
        return true;
      }
    }
    throw contended();
  }

  @Override
  public final void claim(Claim claim) throws InterruptedException {
    WriterIdentity writer = WriterIdentity.of(claim);
    FenceState claimed = claimedBy(writer);
    var _ =
        change(
            state -> state.mustRaise(claim) ? claimed : state,
            () -> Duration.ofMillis(writer.requireMillisLeft("the fence was not claimed")));
  }

  @Override
  public final long move(TokenSpace to, OptionalLong floor, Duration atMost)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    Supplier<Duration> left =
        () -> {
          Duration rest = atMost.minusNanos(System.nanoTime() - startNanos);
          if (rest.toMillis() < 1) {
            throw failure(FailureCode.UNAVAILABLE, "was not moved in time. Try again");
          }
          return rest;
        };
    UnaryOperator<FenceState> moved =
        state ->
            floor.isPresent() && state.isMovedTo(to, floor.getAsLong())
                ? state
                : unclaimed(to, state.floorForMove(floor));
    return change(moved, left).token();
  }

  private FenceState change(UnaryOperator<FenceState> decision, Supplier<Duration> left)
      throws InterruptedException {
    try {
      for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
        FenceState state = read(limit(left.get())).orElseThrow(this::missing);
        FenceState next = decision.apply(state);
        if (next.equals(state) || compareAndSet(Optional.of(state), next, limit(left.get()))) {
          return next;
        }
      }
      throw contended();
    } catch (IncumbentException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException(e.getMessage());
      }
      throw e;
    }
  }

  private Duration limit(Duration left) {
    return left.compareTo(timeout) < 0 ? left : timeout;
  }

  private FenceState unclaimed(TokenSpace space, long floor) {
    Names.require("cluster id", space.cluster());
    return new FenceState(scope, space, floor, "", Optional.empty());
  }

  /** Returns the only record under which this writer's writes are accepted. */
  protected final FenceState claimedBy(WriterIdentity writer) {
    return new FenceState(
        scope, writer.space(), writer.token().value(), writer.grant().toString(), Optional.empty());
  }

  /**
   * Returns the exception for a write that failed the fence's check. The writer's leadership
   * {@linkplain WriterIdentity#rejected ends}.
   *
   * @param found the record, read with the write or after it
   */
  protected final IncumbentException rejection(Optional<FenceState> found, WriterIdentity writer) {
    if (found.isEmpty()) {
      return missing();
    }
    String problem =
        "was not claimed by this leadership when the write arrived. Stop the work and campaign again";
    return writer.rejected(
        found
            .get()
            .findRejection(writer)
            .orElseGet(() -> failure(FailureCode.LEADERSHIP_LOST, problem).failure()));
  }

  /** Returns a record as four lines of text. Equal space, token and grant give equal text. */
  protected static String encode(FenceState state) {
    return "token: "
        + state.token()
        + "\ngrant: "
        + state.grant()
        + "\ncluster: "
        + state.space().cluster()
        + "\nelection: "
        + state.space().election().value()
        + "\n";
  }

  /**
   * Parses the result of {@link #encode}.
   *
   * @throws dev.incumbent.error.RejectedException if the text is anything else
   */
  protected final FenceState decode(String text, Optional<Instant> changedAt) {
    Matcher fields = RECORD.matcher(text);
    if (!fields.matches()) {
      throw foreign();
    }
    try {
      TokenSpace space = new TokenSpace(fields.group(3), new ElectionName(fields.group(4)));
      String grant = fields.group(2);
      return new FenceState(
          scope,
          space,
          Long.parseLong(fields.group(1)),
          grant,
          grant.isEmpty() ? Optional.empty() : changedAt);
    } catch (IllegalArgumentException _) {
      throw foreign();
    }
  }

  /** Returns an exception whose message is this fence's scope, followed by {@code problem}. */
  protected final IncumbentException failure(FailureCode code, String problem) {
    return Failure.of(code, "fence scope '" + scope + "' " + problem).toException();
  }

  private IncumbentException foreign() {
    return failure(
        FailureCode.REJECTED,
        "contains data other than a fence. Choose a location that does not exist yet");
  }

  private IncumbentException missing() {
    return RejectedWrites.note(
        FenceState.missing(scope, "record", "run 'incumbent fence create'").toException());
  }

  private IncumbentException contended() {
    return failure(
        FailureCode.UNAVAILABLE,
        "was not changed: its record differed in " + MAX_ATTEMPTS + " attempts. Try again");
  }

  /** Runs a write with {@link FencedCall#run}. */
  protected static <T> T whileLeading(Leadership leadership, Supplier<T> write) {
    try {
      return FencedCall.run(leadership, write::get);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException("a fenced write threw an undeclared checked exception", e);
    }
  }
}
