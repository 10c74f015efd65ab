package dev.incumbent.internal.leader;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.internal.RecentSuccesses;
import dev.incumbent.internal.ServiceErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The running calls and the latest error of one {@code @LeaderOnly} or {@code @PerShard} method.
 *
 * <p>Threads: thread-safe.
 */
public final class MethodCalls {
  private record RunningCall(String name, Leadership leadership, Thread thread, long startNanos) {}

  private final LeaderOnlyMethod method;
  private final Set<RunningCall> running = ConcurrentHashMap.newKeySet();
  private final RecentSuccesses successes = new RecentSuccesses();
  private volatile long lastStartNanos;
  private volatile Optional<String> error = Optional.empty();

  MethodCalls(LeaderOnlyMethod method) {
    this.method = method;
  }

  LeaderOnlyMethod method() {
    return method;
  }

  /** Problems refer to the call as {@code name}. */
  public <T> T track(String name, Leadership leadership, Callable<T> work) throws Exception {
    RunningCall call = new RunningCall(name, leadership, Thread.currentThread(), System.nanoTime());
    lastStartNanos = call.startNanos();
    running.add(call);
    try {
      T result = work.call();
      successes.add(Duration.ofNanos(System.nanoTime() - call.startNanos()));
      return result;
    } catch (Exception | Error e) {
      if (method.isJob() && leadership.stopSignal().cause().isEmpty()) {
        error = Optional.of(name + " failed: " + ServiceErrors.describe(e));
      }
      throw e;
    } finally {
      running.remove(call);
    }
  }

  /** A call has succeeded, or was left to another replica. */
  public void clearError() {
    error = Optional.empty();
  }

  Optional<String> findError() {
    return error;
  }

  boolean isAbandoned() {
    return running.stream().anyMatch(this::isAbandoned);
  }

  /** In this order, because the call may return, and its leadership end, during an iteration. */
  private boolean isAbandoned(RunningCall call) {
    return call.leadership().remaining().isZero() && running.contains(call);
  }

  /** Whether the latest call is abandoned. A later call shows that the method is still served. */
  boolean isStuck() {
    return running.stream().anyMatch(it -> isAbandoned(it) && it.startNanos() == lastStartNanos);
  }

  boolean isWorking() {
    return running.stream().anyMatch(it -> !it.leadership().remaining().isZero());
  }

  /** The calls that are abandoned or slow. */
  List<WorkProblem> hungCalls(long nowNanos) {
    List<WorkProblem> problems = new ArrayList<>();
    for (RunningCall call : running) {
      Duration elapsed = Duration.ofNanos(nowNanos - call.startNanos());
      String text =
          "%s has been running for %s s on thread '%s'"
              .formatted(call.name(), elapsed.toSeconds(), call.thread().getName());
      if (isAbandoned(call)) {
        text += ", and its leadership has ended. If it does not return, restart this replica.";
        problems.add(new WorkProblem(Kind.ABANDONED, call.leadership().election().value(), text));
      } else if (method.isJob() && successes.isSlow(elapsed)) {
        text += ", far longer than its recent successes. Check what that thread waits for.";
        problems.add(new WorkProblem(Kind.SLOW, method.election(), text));
      }
    }
    return problems;
  }
}
