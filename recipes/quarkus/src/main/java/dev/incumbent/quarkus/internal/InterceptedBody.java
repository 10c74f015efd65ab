package dev.incumbent.quarkus.internal;

import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.locks.LockBody;
import jakarta.interceptor.InvocationContext;
import org.jspecify.annotations.Nullable;

/** The rest of a call. An exception is the method's own only if this has begun. */
final class InterceptedBody implements LockBody<@Nullable Object, Exception> {
  private final InvocationContext call;
  boolean hasBegun;

  InterceptedBody(InvocationContext call) {
    this.call = call;
  }

  Object[] arguments() {
    return call.getParameters();
  }

  @Override
  @SuppressWarnings("NullAway") // It ignores that the body's type argument is nullable.
  public @Nullable Object run(Leadership unused) throws Exception {
    return proceed();
  }

  @SuppressWarnings("NullAway") // It ignores that the result's type argument is nullable.
  @Nullable Object proceed() throws Exception {
    hasBegun = true;
    return FencedDataSource.withFence(call::proceed);
  }
}
