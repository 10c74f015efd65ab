package dev.incumbent.spring.internal;

import dev.incumbent.internal.leader.LeaderCall.Origin;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/** Finds out whether a call stems from a web request, which no other replica receives. */
public final class Requests {
  /** The advice before {@code @Async}. */
  public static final MethodInterceptor SUBMIT = Requests::submit;

  /** The advice after {@code @Async}. */
  public static final MethodInterceptor RUN = Requests::run;

  private static final boolean HAS_WEB =
      Libraries.isPresent("org.springframework.web.context.request.RequestContextHolder");
  private static final boolean HAS_WEBFLUX =
      Libraries.isPresent("org.springframework.web.reactive.DispatcherHandler");

  /** WebFlux binds nothing to the thread, so only the stack shows its requests. */
  private static final List<String> WEBFLUX_FRAMES =
      List.of(
          "org.springframework.web.reactive.result.method.",
          "org.springframework.web.reactive.function.server.",
          "reactor.netty.http.server.");

  /** Marks the mock request that Spring binds to the thread of each test of a web application. */
  private static final String OF_TEST =
      "org.springframework.test.context.web.ServletTestExecutionListener.createdByTheTestContextFramework";

  private static final String FROM_REQUEST = "incumbent.from-request";
  private static final ScopedValue<Origin> TASK = ScopedValue.newInstance();

  private Requests() {}

  /** Returns the origin of a call that this thread makes now. */
  public static Origin origin() {
    if (TASK.isBound()) {
      return TASK.get();
    }
    Origin origin = HAS_WEB ? servletOrigin() : Origin.OTHER;
    return origin == Origin.OTHER && HAS_WEBFLUX && isInWebFlux() ? Origin.REQUEST : origin;
  }

  private static Origin servletOrigin() {
    RequestAttributes request = RequestContextHolder.getRequestAttributes();
    try {
      return request == null
              || request.getAttribute(OF_TEST, RequestAttributes.SCOPE_REQUEST) != null
          ? Origin.OTHER
          : Origin.REQUEST;
    } catch (IllegalStateException _) {
      // The application has copied it to a task, and it has been answered since.
      return Origin.TASK_OF_REQUEST;
    }
  }

  private static boolean isInWebFlux() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.anyMatch(it -> WEBFLUX_FRAMES.stream().anyMatch(it.getClassName()::startsWith)));
  }

  private static @Nullable Object submit(MethodInvocation call) throws Throwable {
    if (origin() != Origin.OTHER) {
      ((ProxyMethodInvocation) call).setUserAttribute(FROM_REQUEST, true);
    }
    return call.proceed();
  }

  @SuppressWarnings("NullAway") // It ignores that the result can be null.
  private static @Nullable Object run(MethodInvocation call) throws Throwable {
    return ((ProxyMethodInvocation) call).getUserAttribute(FROM_REQUEST) == null
        ? call.proceed()
        : ScopedValue.where(TASK, Origin.TASK_OF_REQUEST).call(call::proceed);
  }
}
