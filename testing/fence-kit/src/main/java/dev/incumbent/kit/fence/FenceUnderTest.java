package dev.incumbent.kit.fence;

import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Describes a fence to the {@link FenceKit}: one unclaimed scope, and how to write through it. Some
 * operations are optional, and checks that need a missing one are reported as skipped. Everything
 * else is required.
 *
 * <p>A {@link Claim} also identifies a writer, by its token space, token, grant id and remaining
 * time. Each write's effect is a distinct string, and the scope records those that were applied.
 *
 * <p>Threads: the kit calls these functions concurrently.
 */
public final class FenceUnderTest {
  /** How a claim treats a write that has already passed its check. */
  public enum PassedWrites {
    /** The claim waits until the write is applied or abandoned. */
    AWAITED,
    /** The claim aborts the write, which then has no effect. */
    ENDED
  }

  /** Opens an independent handle on the fence, as another process would. */
  @FunctionalInterface
  public interface Handles {
    Fence open() throws Exception;
  }

  /** Issues grants. Each token is larger than all earlier ones. */
  @FunctionalInterface
  public interface Grants {
    Claim next(Supplier<Duration> remaining) throws Exception;
  }

  /** Writes through the fence, and throws whatever the fence's own write method throws. */
  @FunctionalInterface
  public interface Write {
    void write(Claim writer, String effect) throws Exception;
  }

  /** Writes through the fence's method that takes a leadership. */
  @FunctionalInterface
  public interface LeaderWrite {
    /**
     * If that method runs the caller's code, such as a transaction's body, call {@code callback}
     * there. Otherwise ignore it.
     */
    void write(Leadership leadership, String effect, Runnable callback) throws Exception;
  }

  /** Reads the effects that have been applied in the scope so far. */
  @FunctionalInterface
  public interface Effects {
    Set<String> read() throws Exception;
  }

  /** Pauses a write after it has passed its check and before it is applied. */
  @FunctionalInterface
  public interface HalfWrite {
    /**
     * Starts the write, and returns the action that completes it or throws if it is not applied.
     */
    Step begin(Claim writer, String effect) throws Exception;
  }

  /** An action on the store. */
  @FunctionalInterface
  public interface Step {
    void run() throws Exception;
  }

  /** Blocks all claims until the action that it returns has run. */
  @FunctionalInterface
  public interface Obstacle {
    Step raise() throws Exception;
  }

  /** Counts how many times an effect has been applied. */
  @FunctionalInterface
  public interface Applications {
    long count(String effect) throws Exception;
  }

  /** Claims through a new handle, with a call that can block between the claim's steps. */
  @FunctionalInterface
  public interface SteppedClaim {
    /** Runs {@code betweenSteps} before each request that the claim sends to the store. */
    void claim(Claim claim, Runnable betweenSteps) throws Exception;
  }

  record LostReplies(Write write, Applications applied) {}

  private static final Duration RACE_LENGTH = Duration.ofSeconds(2);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final TokenSpace space;
  private final Handles handles;
  private final Write writes;
  private final Effects effects;
  private Grants grants;
  private Optional<PassedWrites> passedWrites = Optional.empty();
  private Optional<HalfWrite> halfWrite = Optional.empty();
  private Optional<Write> tokenless = Optional.empty();
  private Optional<LeaderWrite> leaderWrite = Optional.empty();
  private boolean endedByOwnCheckOnly;
  private Optional<LeaderWrite> checkpoint = Optional.empty();
  private Optional<Write> slowWrite = Optional.empty();
  private Optional<Write> unansweredWrite = Optional.empty();
  private Optional<Handles> misconfigured = Optional.empty();
  private Optional<Step> loss = Optional.empty();
  private Optional<Obstacle> obstacle = Optional.empty();
  private Optional<LostReplies> lostWriteReplies = Optional.empty();
  private Optional<Handles> lostClaimReplies = Optional.empty();
  private Optional<SteppedClaim> steppedClaim = Optional.empty();
  private Optional<Write> splitWrite = Optional.empty();
  private Optional<Handles> laggingStandby = Optional.empty();
  private Optional<Integer> busyWriters = Optional.empty();
  private Duration raceLength = RACE_LENGTH;
  private Step clear = () -> {};
  private boolean ofEveryElection;
  private Duration patience = PATIENCE;
  private Step close = () -> {};

  private FenceUnderTest(TokenSpace space, Handles handles, Write writes, Effects effects) {
    this.space = space;
    this.handles = handles;
    this.writes = writes;
    this.effects = effects;
    this.grants = new SequentialGrants(space);
  }

  /**
   * Describes a fence with no optional operations.
   *
   * @param space the token space for which the scope was created
   */
  public static FenceUnderTest of(
      TokenSpace space, Handles handles, Write writes, Effects effects) {
    return new FenceUnderTest(space, handles, writes, effects);
  }

  /** Sets the source of grants, for a fence that accepts only those of its own coordinator. */
  public FenceUnderTest grantedBy(Grants value) {
    grants = value;
    return this;
  }

  /** Declares that a write can pause between its check and its effect, and sets how to pause it. */
  public FenceUnderTest halfWrites(PassedWrites fate, HalfWrite value) {
    passedWrites = Optional.of(fate);
    halfWrite = Optional.of(value);
    return this;
  }

  /**
   * Declares that a claim succeeds while this many writers of the former leader keep overlapping
   * {@link #halfWrites} open, and retry after every error.
   *
   * @throws IllegalArgumentException if the count is not positive
   */
  public FenceUnderTest busyWriters(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("The count of busy writers must be positive: " + count);
    }
    busyWriters = Optional.of(count);
    return this;
  }

  /** Sets how to send a write without a token, which the fence must reject. */
  public FenceUnderTest refusesWithoutToken(Write value) {
    tokenless = Optional.of(value);
    return this;
  }

  /**
   * Declares that the fence ends a leadership that it rejects as stale, as {@link
   * dev.incumbent.fencing.WriterIdentity#rejected} does, and sets how to write as one.
   */
  public FenceUnderTest endsStaleLeaderships(LeaderWrite value) {
    leaderWrite = Optional.of(value);
    return this;
  }

  /**
   * Declares that the write of {@link #endsStaleLeaderships} also ends a leadership after a
   * rollback of the fence, but never for a callback's exception, such as the loss of an inner lock.
   */
  public FenceUnderTest endsLeadershipsOnlyByItsOwnCheck() {
    endedByOwnCheckOnly = true;
    return this;
  }

  /**
   * Declares that a leader can write after its stop signal, until its lease ends, and sets how:
   * usually as {@link dev.incumbent.fencing.WriterIdentity#of(Leadership)}.
   */
  public FenceUnderTest writesLastCheckpoints(LeaderWrite value) {
    checkpoint = Optional.of(value);
    return this;
  }

  /**
   * Declares that a write waits for the store while its lease is renewed.
   *
   * @param slow writes through the real client, to a store that takes at least 100 ms to answer
   */
  public FenceUnderTest waitsForSlowWrites(Write slow) {
    slowWrite = Optional.of(slow);
    return this;
  }

  /**
   * Declares that a write stops waiting when its lease ends.
   *
   * @param unanswered writes through the real client, to a store that never answers. The fence's
   *     own timeout must be at least 1 s
   */
  public FenceUnderTest abandonsUnansweredWrites(Write unanswered) {
    unansweredWrite = Optional.of(unanswered);
    return this;
  }

  /**
   * Declares that {@link Fence#rehearse} reports a fence that cannot be claimed, and sets how to
   * open such a handle: one with a wrong secret, or for a scope that was never created.
   */
  public FenceUnderTest misconfiguredBy(Handles value) {
    misconfigured = Optional.of(value);
    return this;
  }

  /** Sets how to delete the fence's record while keeping its scope. */
  public FenceUnderTest lostBy(Step value) {
    loss = Optional.of(value);
    return this;
  }

  /** Sets how to prevent the store from responding. */
  public FenceUnderTest obstructedBy(Obstacle value) {
    obstacle = Optional.of(value);
    return this;
  }

  /**
   * Sets how to lose the reply to a write. This detects a client library that repeats the write, or
   * reports it as rejected.
   *
   * @param lossy writes through the real client; the store applies the first request, whose reply
   *     is dropped, and answers any further request
   * @param applied counts an effect that was applied twice as 2, so use an increment or an append
   */
  public FenceUnderTest losesWriteReplies(Write lossy, Applications applied) {
    lostWriteReplies = Optional.of(new LostReplies(lossy, applied));
    return this;
  }

  /** Sets how to open a handle that loses, once, the reply to the request that commits a claim. */
  public FenceUnderTest losesClaimReplies(Handles lossy) {
    lostClaimReplies = Optional.of(lossy);
    return this;
  }

  /** Declares that a claim has several steps, and sets how to pause it between them. */
  public FenceUnderTest pausesClaims(SteppedClaim value) {
    steppedClaim = Optional.of(value);
    return this;
  }

  /**
   * For a {@link dev.incumbent.fencing.ConfirmingFence}, sets how to open a handle whose
   * connections lead to a standby, or to a deposed primary that cannot commit. That server has
   * every claim so far, and receives no later one.
   */
  public FenceUnderTest laggingStandby(Handles value) {
    laggingStandby = Optional.of(value);
    return this;
  }

  /**
   * Sets the race's control: a deliberately broken write, which reads the fence and then writes in
   * a separate step. The race must find one of its writes late.
   */
  public FenceUnderTest splitWrites(Write value) {
    splitWrite = Optional.of(value);
    return this;
  }

  /**
   * Sets how long eight writers race a moving claim. Default: 2 s. Also run the kit with 30 s
   * before you rely on a new fence.
   */
  public FenceUnderTest racedFor(Duration value) {
    raceLength = value;
    return this;
  }

  /**
   * Sets how to delete the effects, but not the fence, between the rounds of the race. The sooner
   * the effects are read after a claim, the more late writes the race can find.
   */
  public FenceUnderTest clearedBy(Step value) {
    clear = value;
    return this;
  }

  /**
   * Declares that the fence has one scope per election, so a claim for another election succeeds
   * without affecting this scope.
   */
  public FenceUnderTest ofEveryElection() {
    ofEveryElection = true;
    return this;
  }

  /** Sets how long the checks wait for an expected event. Default: 30 s. */
  public FenceUnderTest patience(Duration value) {
    patience = value;
    return this;
  }

  /** Sets a cleanup action that runs after each check, regardless of its result. */
  public FenceUnderTest closedBy(Step value) {
    close = value;
    return this;
  }

  TokenSpace space() {
    return space;
  }

  Fence open() throws Exception {
    return handles.open();
  }

  Claim grant(Supplier<Duration> remaining) throws Exception {
    return grants.next(remaining);
  }

  void write(Claim writer, String effect) throws Exception {
    writes.write(writer, effect);
  }

  Set<String> effects() throws Exception {
    return effects.read();
  }

  Optional<PassedWrites> passedWrites() {
    return passedWrites;
  }

  Optional<HalfWrite> halfWrite() {
    return halfWrite;
  }

  Optional<Integer> busyWriters() {
    return busyWriters;
  }

  Optional<Write> tokenless() {
    return tokenless;
  }

  Optional<LeaderWrite> leaderWrite() {
    return leaderWrite;
  }

  boolean isEndedByOwnCheckOnly() {
    return endedByOwnCheckOnly;
  }

  Optional<LeaderWrite> checkpoint() {
    return checkpoint;
  }

  Optional<Write> slowWrite() {
    return slowWrite;
  }

  Optional<Write> unansweredWrite() {
    return unansweredWrite;
  }

  Optional<Handles> misconfigured() {
    return misconfigured;
  }

  Optional<Step> loss() {
    return loss;
  }

  Optional<Obstacle> obstacle() {
    return obstacle;
  }

  Optional<LostReplies> lostWriteReplies() {
    return lostWriteReplies;
  }

  Optional<Handles> lostClaimReplies() {
    return lostClaimReplies;
  }

  Optional<SteppedClaim> steppedClaim() {
    return steppedClaim;
  }

  Optional<Write> splitWrite() {
    return splitWrite;
  }

  Optional<Handles> standby() {
    return laggingStandby;
  }

  Duration raceLength() {
    return raceLength;
  }

  void clear() throws Exception {
    clear.run();
  }

  boolean isOfEveryElection() {
    return ofEveryElection;
  }

  Duration patience() {
    return patience;
  }

  void close() throws Exception {
    close.run();
  }

  /** Issues consecutive tokens, starting at 1. */
  private static final class SequentialGrants implements Grants {
    private final TokenSpace space;
    private long last;

    SequentialGrants(TokenSpace space) {
      this.space = space;
    }

    @Override
    public synchronized Claim next(Supplier<Duration> remaining) {
      last++;
      return new Claim(space, new FencingToken(last), new GrantId(7, last), remaining);
    }
  }
}
