package dev.incumbent.coordinators.etcd;

import com.google.common.util.concurrent.MoreExecutors;
import dev.incumbent.spi.internal.LinkageErrors;
import dev.incumbent.threads.internal.Daemon;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.grpc.NameResolver.ResolutionResult;
import io.grpc.StatusOr;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLContext;

/**
 * The connection to the cluster: a client that talks to one member at a time. If that member is
 * lost, unresponsive, a learner or partitioned, the next call creates a new client, which starts
 * with another member and without a backoff.
 *
 * <p>Nothing is sent twice, except after etcd has rejected an expired auth token.
 *
 * <p>Threads: thread-safe; no thread keeps the process alive.
 */
final class EtcdConnection implements AutoCloseable {
  /** The minimum lifetime of a client, because many calls can fail at the same time. */
  private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** After this long without a response, a member counts as unresponsive rather than busy. */
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** gRPC logs its configuration at INFO. A strong reference keeps the level that is set here. */
  private static final Logger LIBRARY_LOG = Logger.getLogger("io.grpc");

  static {
    if (LIBRARY_LOG.getLevel() == null) {
      LIBRARY_LOG.setLevel(Level.WARNING);
    }
  }

  private static final int TOKEN_RETRIES = 2;
  private static final int TOKEN_RETRY_MILLIS = 10;

  /** A client with its login, its creation time and the time of its last response. */
  private record Link(
      Client client, Optional<EtcdLogin> login, long madeNanos, AtomicLong answeredNanos) {
    Link(Client client, Optional<EtcdLogin> login) {
      this(client, login, System.nanoTime(), new AtomicLong(System.nanoTime()));
    }

    boolean isOver(Throwable failure) {
      long now = System.nanoTime();
      if (!EtcdErrors.isLate(failure)) {
        return now - madeNanos >= LEAST_NANOS;
      }
      if (login.filter(EtcdLogin::isPending).isPresent()) {
        // The login has its own deadline; measure the silence from when it ends.
        answeredNanos.set(now);
      }
      return now - answeredNanos.get() >= SILENCE_NANOS;
    }
  }

  private final EtcdAddress address;
  private final Duration call;
  private final ScheduledExecutorService timer;
  private int begin = ThreadLocalRandom.current().nextInt(1 << 16);
  private Optional<Link> link = Optional.empty();
  private boolean closed;

  /**
   * Does not contact a server.
   *
   * @param call the timeout of each call
   */
  EtcdConnection(EtcdAddress address, Duration call) {
    try {
      // On gRPC's threads, this error of MemberResolver would only make every call time out.
      ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(List.of()));
    } catch (LinkageError e) {
      throw LinkageErrors.toException(e);
    }
    this.address = address;
    this.call = call;
    this.timer = Daemon.timer(work -> Daemon.thread("incumbent-etcd-" + address, work));
  }

  /** Runs {@code work} after the delay, even if the connection is closed in the meantime. */
  void later(Runnable work, Duration delay) {
    var _ = timer.schedule(work, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Sends a transaction. The future fails with etcd's status or a connection error. */
  CompletableFuture<TxnResponse> commit(UnaryOperator<Txn> work) {
    Link used;
    CompletableFuture<TxnResponse> answer;
    try {
      used = link();
      answer = work.apply(used.client().getKVClient().txn()).commit();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(new CallLimits.NeverSent(e));
    }
    return answer.whenComplete((_, failure) -> {
      if (failure == null || EtcdErrors.isRefusedByAll(failure)) {
        used.answeredNanos().set(System.nanoTime());
      } else if (used.isOver(failure)) {
        leave(used);
      }
    });
  }

  /** Returns the current client. */
  Client client() {
    return link().client();
  }

  /** Asks the member in use, or the next that accepts a connection, for its status. */
  synchronized CompletableFuture<StatusResponse> status() {
    return client()
        .getMaintenanceClient()
        .statusMember(MemberResolver.target(address.endpoints(), begin - 1));
  }

  private synchronized Link link() {
    if (closed) {
      throw new IllegalStateException("the store is closed");
    }
    if (link.isEmpty()) {
      Optional<EtcdLogin> login = address.login().map(EtcdLogin::new);
      link = Optional.of(new Link(connect(login), login));
    }
    return link.get();
  }

  /** Discards the client, and closes it later so that calls in flight can still complete. */
  private synchronized void leave(Link failed) {
    if (link.equals(Optional.of(failed))) {
      link = Optional.empty();
      later(failed.client()::close, call);
    }
  }

  private Client connect(Optional<EtcdLogin> login) {
    ClientBuilder builder =
        Client.builder()
            .target(MemberResolver.target(address.endpoints(), begin++))
            .loadBalancerPolicy("pick_first")
            .waitForReady(false)
            // Start calls on the caller's thread; starting one never blocks.
            .executorService(MoreExecutors.newDirectExecutorService())
            .connectTimeout(call)
            .retryMaxAttempts(TOKEN_RETRIES)
            .retryDelay(TOKEN_RETRY_MILLIS);
    // gRPC runs the last interceptor first, so a login bypasses the call's limits.
    login.ifPresent(builder::interceptor);
    builder.interceptor(new CallLimits(call));
    address.tls().map(EtcdConnection::forHttp2).ifPresent(builder::sslContext);
    return builder.build();
  }

  private static SslContext forHttp2(SSLContext context) {
    var alpn =
        new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.NO_ADVERTISE,
            SelectedListenerFailureBehavior.ACCEPT,
            "h2");
    return new JdkSslContext(
        context,
        true,
        Http2SecurityUtil.CIPHERS,
        SupportedCipherSuiteFilter.INSTANCE,
        alpn,
        ClientAuth.NONE,
        null,
        false);
  }

  /** Ends all calls. Idempotent. */
  @Override
  public void close() {
    Optional<Link> last;
    synchronized (this) {
      closed = true;
      last = link;
      link = Optional.empty();
    }
    // Tasks that are already scheduled still run, and close the discarded clients.
    timer.shutdown();
    last.ifPresent(it -> it.client().close());
  }
}
