package dev.incumbent.coordinators.etcd;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Applies a deadline to every call except watches, and records whether a failed call can have been
 * sent.
 */
final class CallLimits implements ClientInterceptor {
  private final Duration call;

  CallLimits(Duration call) {
    this.call = call;
  }

  /** Marks a call that failed before it had a connection. */
  static final class NeverSent extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NeverSent(Throwable cause) {
      super(null, cause, false, false);
    }
  }

  /** Tracks whether the call was handed to a connection. */
  private static final class Sending extends ClientStreamTracer.Factory {
    private final AtomicBoolean begun = new AtomicBoolean();

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transport, Metadata sent) {
          begun.set(true);
        }
      };
    }

    Status mark(Status status) {
      return status.isOk() || begun.get()
          ? status
          : status.withCause(new NeverSent(status.getCause()));
    }
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    if (method.getType() == MethodType.BIDI_STREAMING) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        /* jetcd 0.8.5 closes a watch in this way, after which etcd would keep its stream open. */
        @Override
        public void halfClose() {
          cancel("the watch is closed", null);
        }
      };
    }
    Sending sending = new Sending();
    CallOptions limited =
        options
            .withDeadlineAfter(call.toNanos(), TimeUnit.NANOSECONDS)
            .withStreamTracerFactory(sending);
    return new SimpleForwardingClientCall<>(next.newCall(method, limited)) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                super.onClose(sending.mark(status), trailers);
              }
            },
            headers);
      }
    };
  }
}
