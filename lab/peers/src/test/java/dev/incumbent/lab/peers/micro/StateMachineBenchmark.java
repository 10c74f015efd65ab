package dev.incumbent.lab.peers.micro;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.CoordinatorStateMachine;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.SessionEvent;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Applies the most common commands to the coordinator's state machine, one command per entry. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class StateMachineBenchmark {
  private final CoordinatorStateMachine machine =
      new CoordinatorStateMachine(StateConfig.defaults());

  private long index;
  private long sequence;
  private SessionEvent.Granted granted = open();

  private SessionEvent.Granted open() {
    ApplyResult unused = apply(Log.openSession());
    unused = apply(Log.present());
    return grant();
  }

  private SessionEvent.Granted grant() {
    SessionEvent event = apply(Log.campaign(++sequence)).sessionEvents().get(0).event();
    return (SessionEvent.Granted) event;
  }

  private ApplyResult apply(Command command) {
    index++;
    return machine.apply(Log.TERM, index, Log.entry(index, command));
  }

  /** A fenced write of 256 bytes. */
  @Benchmark
  public OperationResult write() {
    Command put = Log.put(++sequence, granted.token().value(), granted.grant());
    return require(apply(put).results().get(0));
  }

  /** A release and the next grant: two entries. */
  @Benchmark
  public SessionEvent cycle() {
    Command release = Log.release(++sequence, granted.token().value());
    require(apply(release).results().get(0));
    granted = grant();
    return granted;
  }

  /** Fails on a rejection, which would otherwise be timed as if it were the operation. */
  private static OperationResult require(OperationResult result) {
    if (result instanceof OperationResult.Failed failed) {
      throw new IllegalStateException(failed.toString());
    }
    return result;
  }
}
