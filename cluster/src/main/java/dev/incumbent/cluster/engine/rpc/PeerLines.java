package dev.incumbent.cluster.engine.rpc;

import dev.incumbent.cluster.wire.FailureStreak;
import java.io.Closeable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;

/**
 * The two connections to one peer. Messages that must not wait behind a batch of entries or a
 * snapshot chunk use the quick one.
 *
 * <p>A slow disk delays only replies on the bulk connection, and causes no retransmission. If the
 * quick connection is silent too, the peer is unreachable, and both are reopened.
 */
final class PeerLines implements Closeable {

  private final PeerLine bulk;
  private final PeerLine quick;

  /** Of quick calls. Only {@link PeerLogAppender} knows whether a whole transfer has succeeded. */
  private final FailureStreak failures;

  PeerLines(
      PeerLine.Endpoint endpoint,
      PeerLine.Pair pair,
      ThreadFactory threads,
      ScheduledExecutorService timer) {
    failures =
        new FailureStreak("calling the Raft port " + endpoint.host() + ":" + endpoint.port());
    bulk = new PeerLine(endpoint, pair, threads, timer, () -> {});
    quick = new PeerLine(endpoint, pair, threads, timer, bulk::disconnect);
  }

  CompletableFuture<byte[]> callInBulk(PeerFrame.Kind kind, byte[] body, long timeoutMillis) {
    return bulk.call(kind, body, timeoutMillis);
  }

  CompletableFuture<byte[]> callQuickly(PeerFrame.Kind kind, byte[] body, long timeoutMillis) {
    return quick
        .call(kind, body, timeoutMillis)
        .whenComplete((_, error) -> {
          if (error == null) {
            failures.succeeded();
          } else {
            failures.failed(error);
          }
        });
  }

  @Override
  public void close() {
    bulk.close();
    quick.close();
  }
}
