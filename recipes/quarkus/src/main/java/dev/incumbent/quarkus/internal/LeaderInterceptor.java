package dev.incumbent.quarkus.internal;

import static dev.incumbent.error.FailureCode.REJECTED;
import static dev.incumbent.quarkus.internal.AnnotatedMethods.notRun;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.AttemptLeadership;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.internal.leader.LeaderCall;
import dev.incumbent.internal.leader.LeaderOnlyMethod;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.spi.ForwardingLeadership;
import io.quarkus.arc.Arc;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Passes the calls of {@link LeaderOnly} methods to the engine, except for a tick whose method is
 * still running. Quarkus checks security at the priority 150, and begins transactions at 200.
 */
@Interceptor
@Priority(Interceptor.Priority.PLATFORM_BEFORE + 170)
final class LeaderInterceptor {
  private static final String FROM_JOB =
      "its caller is a job, which can run on any replica. Call a method without @LeaderOnly.";
  private static final String IN_TRANSACTION =
      "its caller's transaction would commit unfenced. Put @LeaderOnly on the method that begins the transaction.";
  private static final String HTTP_REQUEST = "io.quarkus.vertx.http.runtime.CurrentVertxRequest";

  private final RequestSessions sessions = new RequestSessions();
  @Inject LeaderMethods methods;
  @Inject CallerTransactions transactions;

  @AroundInvoke
  @Nullable Object call(InvocationContext context) throws Exception {
    Method target = context.getMethod();
    LeaderOnlyMethod method = AnnotatedMethods.prepared(methods.declared, target);
    boolean isOutermost = method.findOwnLeadership().isEmpty();
    if (isOutermost) {
      if (LeadershipFrame.findBeyondLocks().filter(LeaderInterceptor::isJob).isPresent()) {
        throw notRun(REJECTED, target, FROM_JOB);
      } else if (transactions.wouldCommitUnfenced()) {
        // Hibernate would flush the method's writes at the commit, without the leadership.
        throw notRun(REJECTED, target, IN_TRANSACTION);
      }
    }
    methods.startIfHalted(method.election());
    boolean isScheduled = method.schedule() != Schedule.NONE;
    String trigger =
        LeaderMethods.hasQuarkusSchedule(target)
            ? QuarkusSchedules.trigger(context.getParameters())
            : "";
    AtomicInteger running =
        methods.running(List.of(context.getTarget().getClass(), target, trigger));
    try {
      if (running.getAndIncrement() > 0 && isOutermost && isScheduled && isTick(target)) {
        methods.misuses.log().log(Level.DEBUG, "Skipped " + method.name() + ", which is running");
        return null;
      }
      return methods.engine.call(method, new InterceptedCall(context, running));
    } finally {
      running.decrementAndGet();
    }
  }

  /** Whether it is a scheduled run, or a queued one. */
  private static boolean isJob(Leadership caller) {
    return ElectionKind.of(caller.election()).isJob()
        || ForwardingLeadership.unwrap(caller) instanceof AttemptLeadership;
  }

  /**
   * Whether the scheduler makes this call, through the class that it generates for the method. One
   * from a test, a request or another scheduled method must not be dropped.
   */
  private static boolean isTick(Method method) {
    String invoker = "_ScheduledInvoker_" + method.getName() + "_";
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(it -> it.getClassName().contains(invoker)));
  }

  /** The request scope alone says nothing: ticks, messages and tests activate it too. */
  private static boolean isInRequest() {
    var scope = Arc.container().requestContext();
    return scope.isActive()
        && scope.getState().getContextualInstances().values().stream()
            .anyMatch(it -> it.getClass().getName().equals(HTTP_REQUEST) && hasRequest(it));
  }

  /** By name, because the HTTP extension is optional. */
  private static boolean hasRequest(Object holder) {
    try {
      return holder.getClass().getMethod("getCurrent").invoke(holder) != null;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot read the current HTTP request", e);
    }
  }

  static boolean isObserver(Method method) {
    return Stream.of(method.getParameters())
        .anyMatch(it ->
            it.isAnnotationPresent(Observes.class) || it.isAnnotationPresent(ObservesAsync.class));
  }

  private final class InterceptedCall implements LeaderCall {
    private final InvocationContext context;
    private final InterceptedBody body;
    private final Object identity;

    InterceptedCall(InvocationContext context, Object identity) {
      this.context = context;
      this.identity = identity;
      body = new InterceptedBody(context);
    }

    @Override
    public Method target() {
      return context.getMethod();
    }

    @Override
    public Origin origin() {
      return isInRequest() ? Origin.REQUEST : Origin.OTHER;
    }

    /** Not the instance: in some scopes, each tick has its own. */
    @Override
    public Object bean() {
      return identity;
    }

    @Override
    public Runnable again() {
      return methods.again(
          context.getTarget().getClass(), target(), context.getParameters().clone());
    }

    @Override
    public boolean isEventListener() {
      return isObserver(target());
    }

    @Override
    public boolean isBroadcast() {
      return target().getAnnotation(LeaderOnly.class).broadcast();
    }

    @Override
    public Optional<Object> proceed() throws Exception {
      return Optional.ofNullable(body.proceed());
    }

    @Override
    @SuppressWarnings("NullAway") // It ignores that the body's type argument is nullable.
    public Optional<Object> proceedUnder(Leadership leadership, Runnable beforeStart)
        throws Exception {
      return leadership.call(() -> {
        beforeStart.run();
        return Optional.ofNullable(sessions.run(body, leadership));
      });
    }

    @Override
    public boolean hasBegun() {
      return body.hasBegun;
    }
  }
}
