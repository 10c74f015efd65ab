package dev.incumbent.coordinators.etcd;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.support.Errors;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Adds a user's token to each call of one connection, with one login at a time.
 *
 * <p>jetcd logs in once for every call that finds no token, within that call's deadline. Each login
 * costs etcd a bcrypt hash, so with many elections none finishes in time. Here all calls wait for
 * the same login, which has a deadline of its own and outlives the calls that give up.
 *
 * <p>The token is not carried over to another connection: after a snapshot restore, etcd does not
 * reject a token from a later Raft index but waits for that index.
 *
 * <p>While etcd's authentication is disabled, calls have no token. The first that is rejected for
 * that causes a new login, so that authentication can be enabled under running clients.
 *
 * <p>Threads: thread-safe; nothing blocks.
 */
final class EtcdLogin implements ClientInterceptor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** Makes a member that is cut off from the others fail a call instead of holding it. */
  private static final Metadata.Key<String> REQUIRE_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final String NO_TOKEN = "";

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** How long a rejected login is cached, failing further calls without a new attempt. */
  private static final Duration REJECTION_KEPT = Duration.ofSeconds(2);

  private final EtcdAddress.Login user;
  private Optional<CompletableFuture<String>> current = Optional.empty();
  private volatile long retryAtNanos;
  private volatile boolean timedOut;

  EtcdLogin(EtcdAddress.Login user) {
    this.user = user;
  }

  /** Whether calls are waiting for a login, so that a timeout does not indicate a member fault. */
  synchronized boolean isPending() {
    return !timedOut && current.filter(it -> !it.isDone()).isPresent();
  }

  private synchronized CompletableFuture<String> token(Channel channel) {
    if (current.filter(this::isUsable).isEmpty()) {
      current = Optional.of(logIn(channel));
    }
    return current.orElseThrow();
  }

  private boolean isUsable(CompletableFuture<String> login) {
    return !login.isCompletedExceptionally() || System.nanoTime() - retryAtNanos < 0;
  }

  /** Only the first of the calls that were sent with this token causes a new login. */
  private synchronized void expire(Optional<CompletableFuture<String>> login) {
    if (current.equals(login)) {
      current = Optional.empty();
    }
  }

  private CompletableFuture<String> logIn(Channel channel) {
    CompletableFuture<String> token = new CompletableFuture<>();
    Metadata headers = new Metadata();
    headers.put(REQUIRE_LEADER, "true");
    AuthGrpc.newStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .withDeadlineAfter(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
        .authenticate(
            AuthenticateRequest.newBuilder()
                .setName(user.user())
                .setPassword(user.password().get().orElseThrow())
                .build(),
            new StreamObserver<>() {
              @Override
              public void onNext(AuthenticateResponse response) {
                timedOut = false;
                token.complete(response.getToken());
              }

              @Override
              public void onError(Throwable failure) {
                boolean rejected = EtcdErrors.isDenied(failure);
                retryAtNanos = System.nanoTime() + (rejected ? REJECTION_KEPT.toNanos() : 0);
                timedOut = EtcdErrors.isLate(failure);
                if (rejected && EtcdErrors.says(failure, "authentication is not enabled")) {
                  token.complete(NO_TOKEN);
                } else {
                  token.completeExceptionally(failure);
                }
              }

              @Override
              public void onCompleted() {}
            });
    return token;
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    Credentials credentials = new Credentials(next);
    return new SimpleForwardingClientCall<>(
        next.newCall(method, options.withCallCredentials(credentials))) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status closed, Metadata trailers) {
                Status status =
                    "etcdserver: user name is empty".equals(closed.getDescription())
                        ? Status.UNAUTHENTICATED.withDescription(
                            Errors.INVALID_AUTH_TOKEN_ERROR_MESSAGE)
                        : closed;
                // jetcd then retries the call, which etcd has not executed.
                if (Errors.isAlwaysSafeToRetry(status)) {
                  expire(credentials.used);
                }
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }

  /** The credentials of one call. gRPC requests them once the call has a connection. */
  private final class Credentials extends CallCredentials {
    private final Channel channel;
    private volatile Optional<CompletableFuture<String>> used = Optional.empty();

    Credentials(Channel channel) {
      this.channel = channel;
    }

    @Override
    public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
      CompletableFuture<String> login = token(channel);
      used = Optional.of(login);
      var _ =
          login.whenComplete((token, failure) -> {
            if (failure == null) {
              Metadata headers = new Metadata();
              if (!token.equals(NO_TOKEN)) {
                headers.put(TOKEN, token);
              }
              applier.apply(headers);
            } else {
              applier.fail(statusOf(failure));
            }
          });
    }

    /** gRPC replaces most other codes from credentials with {@code INTERNAL}. */
    private Status statusOf(Throwable failure) {
      Status code = EtcdErrors.isDenied(failure) ? Status.UNAUTHENTICATED : Status.UNAVAILABLE;
      return code.withDescription(Status.fromThrowable(failure).getDescription())
          .withCause(failure);
    }
  }
}
