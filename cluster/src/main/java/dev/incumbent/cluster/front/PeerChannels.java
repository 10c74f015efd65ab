package dev.incumbent.cluster.front;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.formation.PeerCalls;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.cluster.wire.Keepalive;
import dev.incumbent.cluster.wire.StreamListener;
import dev.incumbent.cluster.wire.WireClient;
import dev.incumbent.cluster.wire.WireLimits;
import dev.incumbent.cluster.wire.WireService;
import dev.incumbent.cluster.wire.WireStream;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A node's connections to its peers' front ports.
 *
 * <p>Threads: thread-safe and non-blocking.
 */
public final class PeerChannels implements PeerCalls, AutoCloseable {
  /** The timeout of a formation request. */
  static final long CALL_MILLIS = 1_000;

  private static final Keepalive KEEPALIVE =
      new Keepalive(Duration.ofSeconds(10), Duration.ofSeconds(2));

  private final WireClient wire;
  private final ScheduledExecutorService timer =
      Daemon.timer(task -> Daemon.thread("incumbent-peers-timer", task));

  /** Connects without TLS. */
  public PeerChannels() {
    this(TransportSecurity.NONE);
  }

  public PeerChannels(TransportSecurity security) {
    wire = new WireClient("incumbent-peers", WireLimits.NODE, KEEPALIVE, security);
  }

  @Override
  public void call(Address peer, byte[] request, PeerAnswer answer) {
    CompletableFuture<byte[]> reply = new CompletableFuture<>();
    WireStream stream = wire.open(WireService.FORM, peer.host(), peer.port(), new Replies(reply));
    stream.send(request);
    var bound =
        timer.schedule(
            () -> reply.completeExceptionally(new TimeoutException()),
            CALL_MILLIS,
            TimeUnit.MILLISECONDS);
    var _ =
        reply.whenComplete((message, error) -> {
          bound.cancel(false);
          stream.close();
          if (error == null) {
            answer.replied(message);
          } else {
            answer.failed(why(error));
          }
        });
  }

  private static String why(Throwable error) {
    return error instanceof TimeoutException
        ? "no response within " + CALL_MILLIS + " ms"
        : String.valueOf(error.getMessage());
  }

  /** Opens a stream to a peer, whose events go to {@code owner}. */
  public WireStream open(Address peer, StreamListener owner) {
    return wire.open(WireService.PEER, peer.host(), peer.port(), owner);
  }

  /** Closes all calls and streams, and prevents new ones. Idempotent. */
  @Override
  public void close() {
    wire.close();
    timer.shutdownNow();
  }

  /** Completes a call with its stream's only message. */
  private record Replies(CompletableFuture<byte[]> reply) implements StreamListener {
    @Override
    public void opened(WireStream stream) {}

    @Override
    public void received(WireStream stream, byte[] message) {
      reply.complete(message);
    }

    @Override
    public void congested(WireStream stream, boolean congested) {}

    @Override
    public void closed(WireStream stream, boolean byOtherSide) {
      reply.completeExceptionally(new IllegalStateException(stream.why()));
    }
  }
}
