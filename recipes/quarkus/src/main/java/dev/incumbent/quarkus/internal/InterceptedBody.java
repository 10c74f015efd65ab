package dev.incumbent.quarkus.internal;

import dev.incumbent.fence.jdbc.FencedDataSource;
import jakarta.interceptor.InvocationContext;
import org.jspecify.annotations.Nullable;

/** The rest of a call. An exception is the method's own only if this has begun. */
final class InterceptedBody {
  private final InvocationContext call;
  boolean hasBegun;

  InterceptedBody(InvocationContext call) {
    this.call = call;
  }

  @Nullable Object run() throws Exception {
    hasBegun = true;
    return FencedDataSource.withFence(call::proceed);
  }
}
