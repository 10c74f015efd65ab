package dev.incumbent.coordinators.redis;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.StoreDeniedException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Tracks the primary by polling every Sentinel. A replaced primary can continue to accept writes,
 * so a client cannot wait for its connection to fail. The highest configuration epoch wins, because
 * a partitioned Sentinel still names the old primary. It is kept when its Sentinel stops answering,
 * and discarded only if every Sentinel reports a lower one, which means that they were reset.
 *
 * <p>Thread-safe. The first call starts one thread per Sentinel.
 */
final class RedisSentinels implements AutoCloseable {
  private static final Duration POLL_EVERY = Duration.ofMillis(250);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private record Primary(InetSocketAddress server, long epoch) {}

  private final RedisAddress address;
  private final String name;
  private final List<RedisLoop> loops = new ArrayList<>();
  private final Map<Integer, Primary> answers = new HashMap<>();
  private final Map<Integer, IncumbentException> failures = new HashMap<>();
  private Optional<Primary> primary = Optional.empty();
  private long settledNanos;
  private boolean closed;

  RedisSentinels(RedisAddress address, String name) {
    this.address = address;
    this.name = name;
  }

  /**
   * Returns the primary. While no Sentinel answers, it is the last one that they named.
   *
   * @param check called during the wait for the first answers, which it can end by throwing
   */
  synchronized InetSocketAddress primary(long deadlineNanos, Runnable check) {
    if (loops.isEmpty() && !closed) {
      for (int i = 0; i < address.hosts().size(); i++) {
        int index = i;
        loops.add(RedisLoop.start("incumbent-redis-sentinel", loop -> poll(index, loop)));
      }
    }
    try {
      while (!isSettled() && deadlineNanos - System.nanoTime() > 0) {
        check.run();
        long leftNanos = deadlineNanos - System.nanoTime();
        TimeUnit.NANOSECONDS.timedWait(this, Math.min(leftNanos, POLL_EVERY.toNanos() / 5));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return primary.orElseThrow(this::failure).server();
  }

  /** The first reply may be stale, so the other Sentinels get one poll interval to reply. */
  private boolean isSettled() {
    return closed
        || answers.size() + failures.size() == loops.size()
        || (primary.isPresent() && System.nanoTime() - settledNanos >= 0);
  }

  private IncumbentException failure() {
    return failures.values().stream()
        .filter(StoreDeniedException.class::isInstance)
        .findFirst()
        .or(() -> failures.values().stream().findFirst())
        .orElseGet(() -> RedisErrors.unavailable(address, "no Sentinel has responded"));
  }

  private void poll(int index, RedisLoop loop) throws InterruptedException {
    try (RedisLink link = loop.own(new RedisLink(address.hosts().get(index)))) {
      link.open(address, address.sentinelLogin(), RedisLink.deadlineAfter(TIMEOUT));
      while (true) {
        answered(index, ask(link));
        Thread.sleep(POLL_EVERY.toMillis());
      }
    } catch (JedisException e) {
      failed(index, RedisErrors.of(address, address.sentinelLogin(), e));
    } catch (IncumbentException e) {
      failed(index, e);
    }
  }

  /** Reads the epoch first, so that it is never newer than the address. */
  private Primary ask(RedisLink link) {
    long deadlineNanos = RedisLink.deadlineAfter(TIMEOUT);
    try {
      List<String> state =
          RedisConnections.texts(link.send(deadlineNanos, "SENTINEL", List.of("MASTER", name)));
      List<String> server =
          RedisConnections.texts(
              link.send(deadlineNanos, "SENTINEL", List.of("GET-MASTER-ADDR-BY-NAME", name)));
      return new Primary(
          InetSocketAddress.createUnresolved(server.get(0), Integer.parseInt(server.get(1))),
          Long.parseLong(state.get(state.lastIndexOf("config-epoch") + 1)));
    } catch (JedisDataException e) {
      if (!RedisErrors.codeOf(e).equals("ERR")) {
        throw e;
      }
      throw RedisErrors.denied(
          address,
          "%s is not a Sentinel that monitors '%s'. Check the hosts and the sentinel setting"
              .formatted(RedisAddress.describe(link.server()), name));
    }
  }

  private synchronized void answered(int index, Primary answer) {
    if (primary.isEmpty()) {
      settledNanos = RedisLink.deadlineAfter(POLL_EVERY);
    }
    failures.remove(index);
    answers.put(index, answer);
    Primary newest = Collections.max(answers.values(), Comparator.comparingLong(Primary::epoch));
    if (answers.size() == loops.size()
        || newest.epoch() >= primary.map(Primary::epoch).orElse(0L)) {
      primary = Optional.of(newest);
    }
    notifyAll();
  }

  private synchronized void failed(int index, IncumbentException failure) {
    answers.remove(index);
    failures.put(index, failure);
    notifyAll();
  }

  @Override
  public synchronized void close() {
    closed = true;
    loops.forEach(RedisLoop::close);
    notifyAll();
  }
}
