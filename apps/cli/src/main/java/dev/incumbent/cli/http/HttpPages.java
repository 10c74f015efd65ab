package dev.incumbent.cli.http;

import com.sun.management.UnixOperatingSystemMXBean;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.StartRefusals;
import dev.incumbent.output.HttpPage;
import dev.incumbent.spi.Secrets;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves a few read-only pages with the JDK's HTTP server, rendering them for each request. Anyone
 * who can reach the port can read them.
 *
 * <p>Bounds: a request has 5 s to arrive and 5 s to be read, and holds a thread meanwhile. When all
 * {@value #THREADS} are taken, a new request evicts the oldest, so slow clients cannot starve a
 * probe. A connection that sends nothing holds no thread, and is closed after 5 s. Connections
 * beyond {@value #MAX_CONNECTIONS}, or half of the process's file descriptors, are closed.
 *
 * <p>Pages are rendered concurrently on the server's threads.
 */
public final class HttpPages implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("dev.incumbent.http");
  private static final String CUT_OFF =
      "The response to %s was cut off after %s s. Check the load of this host and of the client.";

  private static final int THREADS = 64;

  private static final int MAX_CONNECTIONS = 16_384;
  private static final int BACKLOG = 1_024;

  static final int NOT_FOUND = 404;
  static final int NOT_ALLOWED = 405;
  private static final int FAILED = 500;

  private final HttpServer server;
  private final ThreadPoolExecutor threads;
  private final Queue<Future<?>> requests = new ArrayDeque<>();
  private final Function<HttpExchange, HttpPage> site;

  private HttpPages(HttpServer server, Function<HttpExchange, HttpPage> site) {
    this.server = server;
    this.site = site;
    this.threads =
        Daemon.pool(
            THREADS,
            Duration.ofSeconds(1),
            new ArrayBlockingQueue<>(THREADS),
            task -> Daemon.thread("incumbent-http", task));
  }

  /**
   * Serves the pages at their paths until the result is closed.
   *
   * @throws CommandFailedException if the address cannot be bound
   */
  public static HttpPages serve(Address at, SortedMap<String, Supplier<HttpPage>> pages) {
    SortedMap<String, Supplier<HttpPage>> copy = new TreeMap<>(pages);
    return listen(at, exchange -> probed(copy, exchange));
  }

  /** Serves the page that {@code site} chooses for each request. It may set response headers. */
  static HttpPages listen(Address at, Function<HttpExchange, HttpPage> site) {
    boundSlowClients();
    HttpServer server = bind(at, BACKLOG);
    HttpPages serving = new HttpPages(server, site);
    server.createContext("/", serving::respond);
    server.setExecutor(serving::admit);
    server.start();
    return serving;
  }

  static HttpServer bind(Address at, int backlog) {
    try {
      return HttpServer.create(new InetSocketAddress(at.host(), at.port()), backlog);
    } catch (IOException | RuntimeException e) {
      StartRefusals.requireLocal(at, "--http");
      throw CommandFailedException.badInput(
          "cannot listen on --http '"
              + at
              + "' ("
              + e.getMessage()
              + "): expected a free port on an address of this host");
    }
  }

  /** By default, a client that sends nothing would hold a thread forever. */
  private static void boundSlowClients() {
    for (String bound : new String[] {"maxReqTime", "maxRspTime"}) {
      System.getProperties().putIfAbsent("sun.net.httpserver." + bound, "5");
    }
    System.getProperties()
        .putIfAbsent("jdk.httpserver.maxConnections", Long.toString(maxConnections()));
    // By default, idle connections are examined only every 10 s.
    System.getProperties().putIfAbsent("sun.net.httpserver.clockTick", "1000");
  }

  /** A node needs the other file descriptors for its clients, its members and its log. */
  private static long maxConnections() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? Math.min(MAX_CONNECTIONS, unix.getMaxFileDescriptorCount() / 2)
        : MAX_CONNECTIONS;
  }

  /** The interrupt closes the connection from which the evicted request is still being read. */
  private synchronized void admit(Runnable request) {
    requests.removeIf(Future::isDone);
    if (requests.size() >= THREADS) {
      requests.remove().cancel(true);
      threads.purge();
    }
    requests.add(threads.submit(request));
  }

  private void respond(HttpExchange exchange) throws IOException {
    long startNanos = System.nanoTime();
    try {
      render(exchange).send(exchange);
    } catch (IOException e) {
      long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
      // A probe may hang up as soon as it has the status.
      Level level = seconds == 0 ? Level.DEBUG : Level.WARNING;
      LOG.log(level, CUT_OFF.formatted(exchange.getRequestURI().getRawPath(), seconds));
      throw e;
    } catch (OutOfMemoryError e) {
      Daemon.reportIfOutOfHeap(e); // The request's future would hide it.
      throw e;
    }
  }

  private HttpPage render(HttpExchange exchange) {
    try {
      return site.apply(exchange);
    } catch (RuntimeException e) {
      return HttpPage.line(FAILED, Secrets.mask("cannot render this page: " + e));
    }
  }

  static HttpPage probed(SortedMap<String, Supplier<HttpPage>> pages, HttpExchange exchange) {
    exchange.getResponseHeaders().set("Allow", "GET, HEAD, OPTIONS");
    // HAProxy probes with OPTIONS by default, and needs the same status as a GET.
    if (!Set.of("GET", "HEAD", "OPTIONS").contains(exchange.getRequestMethod())) {
      return HttpPage.line(NOT_ALLOWED, "only GET, HEAD and OPTIONS are allowed");
    }
    Supplier<HttpPage> page = pages.get(exchange.getRequestURI().getPath());
    return page == null
        ? HttpPage.line(
            NOT_FOUND, "not found; available paths: " + String.join(", ", pages.keySet()))
        : page.get();
  }

  int port() {
    return server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
