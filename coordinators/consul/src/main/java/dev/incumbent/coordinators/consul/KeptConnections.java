package dev.incumbent.coordinators.consul;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The idle connections of the JDK's HTTP client. Java 17 cannot close them, and Consul limits
 * connections per address. Each is therefore occupied with a pending request that is then
 * cancelled, which closes its connection.
 *
 * <p>Threads: thread-safe.
 */
final class KeptConnections {
  private static final long CLOSE_MILLIS = 500;

  private final HttpClient http;
  private int used;
  private int most;

  KeptConnections(HttpClient http) {
    this.http = http;
  }

  /** Records the start of a request, which may open another connection. */
  synchronized void begin() {
    used++;
    most = Math.max(most, used);
  }

  /** Records the end of a request, whose connection may stay open. */
  synchronized void end() {
    used--;
  }

  private synchronized int takeMost() {
    int kept = most;
    most = 0;
    return kept;
  }

  /**
   * Closes the idle connections, waiting at most half a second.
   *
   * @param question a request that is not answered immediately
   */
  void close(Supplier<HttpRequest.Builder> question) {
    int kept = takeMost();
    CountDownLatch taken = new CountDownLatch(kept);
    List<CompletableFuture<?>> asked = new ArrayList<>();
    for (int i = 0; i < kept; i++) {
      HttpRequest request = question.get().method("GET", new Endless(taken)).build();
      asked.add(http.sendAsync(request, BodyHandlers.discarding()));
    }
    try {
      boolean unused = taken.await(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    asked.forEach(it -> it.cancel(true));
  }

  /** A body that never sends data. The client subscribes once the request has a connection. */
  private record Endless(CountDownLatch taken) implements BodyPublisher {
    @Override
    public long contentLength() {
      return 1;
    }

    @Override
    public void subscribe(Subscriber<? super ByteBuffer> subscriber) {
      taken.countDown();
    }
  }
}
