package dev.incumbent.spring.internal.tasks;

import dev.incumbent.election.internal.lineage.LeadershipScope;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.election.internal.lineage.Submission;
import dev.incumbent.spring.internal.Requests;
import java.util.Optional;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Carries the caller's {@link Lineage} across {@code @Async} in the invocation itself, so that the
 * executor does not matter. It has no order, and therefore follows Spring's own post-processor.
 */
public final class AsyncLineage implements BeanPostProcessor {
  private static final String SUBMISSION = "incumbent.submission";
  private static final MethodInterceptor SUBMIT = AsyncLineage::submit;
  private static final MethodInterceptor RUN = AsyncLineage::run;

  /** The call that this thread is handing to its executor. */
  private static final ThreadLocal<@Nullable Submission> SUBMITTING = new ThreadLocal<>();

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    for (Object at = bean; at instanceof Advised proxy; at = AopProxyUtils.getSingletonTarget(at)) {
      Advisor[] advisors = proxy.getAdvisors();
      for (int i = advisors.length - 1; i >= 0; i--) {
        if (advisors[i] instanceof PointcutAdvisor async
            && async.getAdvice() instanceof AsyncExecutionInterceptor
            && !proxy.isFrozen()
            && proxy.indexOf(SUBMIT) < 0) {
          proxy.addAdvisor(i + 1, new DefaultPointcutAdvisor(async.getPointcut(), Requests.RUN));
          proxy.addAdvisor(i + 1, new DefaultPointcutAdvisor(async.getPointcut(), RUN));
          proxy.addAdvisor(i, new DefaultPointcutAdvisor(async.getPointcut(), Requests.SUBMIT));
          proxy.addAdvisor(i, new DefaultPointcutAdvisor(async.getPointcut(), SUBMIT));
        }
      }
    }
    return bean;
  }

  /** For the executor, which alone can see that it discards the call. */
  static Optional<Submission> takeSubmission() {
    Submission submission = SUBMITTING.get();
    SUBMITTING.remove();
    return Optional.ofNullable(submission);
  }

  private static @Nullable Object submit(MethodInvocation call) throws Throwable {
    Lineage lineage = Lineage.capture();
    if (lineage.isEmpty()) {
      return call.proceed();
    }
    Submission submission = lineage.submit();
    ((ProxyMethodInvocation) call).setUserAttribute(SUBMISSION, submission);
    SUBMITTING.set(submission);
    try {
      Object result = call.proceed();
      if (result instanceof Future<?> future) {
        submission.discardWhen(future::isCancelled);
      }
      return result;
    } catch (Throwable rejected) {
      submission.discard();
      throw rejected;
    } finally {
      SUBMITTING.remove();
    }
  }

  private static @Nullable Object run(MethodInvocation call) throws Throwable {
    if (!(((ProxyMethodInvocation) call).getUserAttribute(SUBMISSION) instanceof Submission task)) {
      return call.proceed();
    }
    SUBMITTING.remove(); // The executor may be using the caller's thread.
    return LeadershipScope.callTask(task.enter(), call::proceed);
  }
}
