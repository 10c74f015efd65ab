package dev.incumbent.fence.jdbc;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.election.internal.lineage.StartedTasks;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** A leadership without a coordinator, which this module does not see. */
final class TestLeadership implements Leadership, FencedLeadership {
  static final String ADVICE = "Start it in runDetached.";

  private final StartedTasks tasks = new StartedTasks(this::findSuccessor, () -> ADVICE);
  private final FencedWriter writer;
  private volatile Optional<Leadership> successor = Optional.empty();
  private volatile boolean stopped;
  private volatile boolean givenUp;

  TestLeadership(FencedWriter writer) {
    this.writer = writer;
  }

  /** This replica leads the election again. */
  void reelect(TestLeadership next) {
    successor = Optional.of(next);
  }

  private Optional<Leadership> findSuccessor() {
    return successor.filter(it -> !it.remaining().isZero());
  }

  void stop() {
    stopped = true;
  }

  @Override
  public StartedTasks tasks() {
    return tasks;
  }

  @Override
  public boolean isInTransaction() {
    return false;
  }

  @Override
  public void signalStop(StopSignal.Cause cause) {}

  @Override
  public void onStop(Consumer<StopSignal.Cause> listener) {}

  @Override
  public void afterLastCall(Runnable action) {}

  @Override
  public long drainWaitNanos(long waitedNanos) {
    return Long.MAX_VALUE;
  }

  @Override
  public ElectionName election() {
    return writer.space().election();
  }

  @Override
  public CandidateName candidate() {
    return new CandidateName("a");
  }

  @Override
  public FencingToken token() {
    return writer.token();
  }

  @Override
  public GrantId grant() {
    return writer.grant();
  }

  @Override
  public TokenSpace space() {
    return writer.space();
  }

  @Override
  public Duration remaining() {
    return givenUp ? Duration.ZERO : writer.remaining().get();
  }

  @Override
  public void giveUp(String why) {
    givenUp = true;
  }

  @Override
  public boolean inJeopardy() {
    return false;
  }

  @Override
  public StopSignal stopSignal() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void requireValid() {
    if (stopped) {
      throw Failure.of(FailureCode.LEADERSHIP_LOST, "told to stop").toException();
    }
  }

  @Override
  public <T> T call(Callable<T> work) throws Exception {
    requireValid();
    return work.call();
  }
}
