package dev.incumbent.spring.internal.datasource;

import dev.incumbent.Incumbent;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.CoordinatorHealth.State;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;

/**
 * Connects at first use, so that beans can be created without a database. A call that fails to
 * connect throws the reason, and the next one tries again.
 *
 * <p>Threads: thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
final class DeferredCoordinator {
  /**
   * The interval keeps shard groups, which poll from their creation, from being the first use. The
   * store is a SQL database, except in a training run, which takes no lock.
   */
  private static final Map<String, Object> ANSWERS_BEFORE_CONNECTING =
      Map.of(
          "health",
          new CoordinatorHealth(State.UNREACHABLE, Duration.ZERO, CoordinatorHealth.NOT_TRIED),
          "problems",
          List.of(),
          "supportsWideLocks",
          true,
          "minPollInterval",
          Duration.ofDays(365));

  private static final CoordinatorHealth CLOSED =
      new CoordinatorHealth(State.CLOSED, Duration.ZERO, "this Incumbent is closed");

  private final Supplier<Incumbent> connect;
  private final CompletableFuture<Incumbent> connected = new CompletableFuture<>();

  /** The outcomes of what lock groups have asked for when their beans were created. */
  private final Queue<CompletableFuture<Void>> postponed = new ConcurrentLinkedQueue<>();

  DeferredCoordinator(Supplier<Incumbent> connect) {
    this.connect = connect;
  }

  /** Connects, and fails if the client has rejected a postponed call. */
  void start() {
    var _ = get();
    postponed.forEach(CompletableFuture::join);
  }

  private Coordinator get() {
    if (!connected.isDone()) {
      connectOnce();
    }
    if (connected.isCancelled()) {
      throw Failure.of(FailureCode.UNAVAILABLE, CLOSED.why()).toException();
    }
    return connected.join().coordinator();
  }

  private synchronized void connectOnce() {
    if (!connected.isDone()) {
      Incumbent incumbent = connect.get();
      if (!connected.complete(incumbent)) {
        incumbent.close();
      }
    }
  }

  Coordinator proxy() {
    Class<?>[] types = {Coordinator.class, CoordinatorWiring.class};
    return (Coordinator) Proxy.newProxyInstance(types[0].getClassLoader(), types, this::invoke);
  }

  @SuppressWarnings("unchecked") // The parameter of reportProblems.
  private @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
      throws Throwable {
    if (!connected.isDone() && ANSWERS_BEFORE_CONNECTING.containsKey(method.getName())) {
      return ANSWERS_BEFORE_CONNECTING.get(method.getName());
    }
    return switch (method.getName()) {
      case "close" -> {
        if (!connected.cancel(false)) {
          connected.join().close();
        }
        yield null;
      }
      case "health" -> connected.isCancelled() ? CLOSED : get().health();
      case "reportProblems" -> reportProblems((Supplier<List<WorkProblem>>) arguments[0]);
      case "sweepLocks" -> whenConnected(CoordinatorWiring::sweepLocks);
      case "requireTtl" -> whenConnected(it -> it.requireTtl((Duration) arguments[0]));
      case "unwrap" -> Optional.of(proxy).filter(((Class<?>) arguments[0])::isInstance);
      case "equals" -> proxy == arguments[0];
      case "hashCode", "toString" -> method.invoke(this);
      default -> {
        boolean isWiring = method.getDeclaringClass() == CoordinatorWiring.class;
        Object target = isWiring ? CoordinatorWiring.of(get()) : get();
        yield AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
      }
    };
  }

  private @Nullable Void whenConnected(Consumer<CoordinatorWiring> call) {
    if (connected.isDone()) {
      call.accept(CoordinatorWiring.of(get()));
    } else {
      postponed.add(
          connected.thenAccept(it -> call.accept(CoordinatorWiring.of(it.coordinator()))));
    }
    return null;
  }

  /** Does not connect, because a shard group calls it when its bean is created. */
  private Observation reportProblems(Supplier<List<WorkProblem>> source) {
    CompletableFuture<Observation> added =
        connected.thenApply(it -> CoordinatorWiring.of(it.coordinator()).reportProblems(source));
    return () -> {
      var _ = added.thenAccept(Observation::close);
    };
  }
}
