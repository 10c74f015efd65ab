package dev.incumbent.coordinators.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.threads.internal.CallWatch;
import dev.incumbent.threads.internal.WriteDeadline;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * A pool of connections to the current primary. Public only for the Redis fence; not a stable API.
 *
 * <p>A request is sent at most once. Each calling thread uses one connection, and up to {@value
 * #MAX_IDLE} are kept afterwards. A connection is used only if the server's role and settings were
 * checked on it in the last 5 s, which also discards connections that the server closed while idle.
 *
 * <p>Errors: {@link dev.incumbent.error.OutcomeUnknownException} if a write was sent but not
 * answered. Every other {@link IncumbentException} means that it was not sent, or was answered with
 * an error, so a script must not fail after its decisive write.
 *
 * <p>Thread-safe.
 */
@ApiStatus.Internal
public final class RedisConnections implements AutoCloseable {
  private static final int MAX_IDLE = 16;
  private static final Duration CHECK_EVERY = Duration.ofSeconds(5);

  private record Checked(RedisLink link, long untilNanos) {}

  private final RedisAddress address;
  private final Optional<RedisSentinels> sentinels;
  private final Deque<Checked> idle = new ArrayDeque<>();
  private final Set<RedisLink> open = new HashSet<>();
  private boolean closed;

  /** Does not connect. */
  public RedisConnections(RedisAddress address) {
    this.address = address;
    this.sentinels = address.sentinel().map(name -> new RedisSentinels(address, name));
  }

  /** Returns a string or integer reply as text, and nil as an empty string. */
  public static String text(@Nullable Object reply) {
    if (reply instanceof byte[] bytes) {
      return new String(bytes, UTF_8);
    }
    return reply == null ? "" : reply.toString();
  }

  /** Returns the elements of an array reply as text. */
  public static List<String> texts(Object reply) {
    return ((List<?>) reply).stream().map(RedisConnections::text).toList();
  }

  /**
   * Runs a script that returns an array.
   *
   * @param arguments each is a {@code byte[]}, or is sent as its text
   * @param timeout called during a Sentinel lookup and before each request, which it can prevent by
   *     throwing
   */
  public List<?> run(
      LuaScript script, List<?> keys, List<?> arguments, Supplier<Duration> timeout) {
    return run(script, keys, arguments, timeout, Optional.empty());
  }

  /**
   * Like the other {@code run}. At a fenced write's deadline, it also closes the connection, which
   * ends a blocked read or a blocked upload.
   */
  public List<?> run(
      LuaScript script,
      List<?> keys,
      List<?> arguments,
      Supplier<Duration> timeout,
      Optional<WriteDeadline> write) {
    long deadlineNanos = RedisLink.deadlineAfter(timeout.get());
    List<Object> request = new ArrayList<>(List.of(script.digest(), keys.size()));
    request.addAll(keys);
    request.addAll(arguments);
    Runnable requireTime =
        () -> {
          var _ = timeout.get();
          if (write.filter(WriteDeadline::hasPassed).isPresent()) {
            throw RedisErrors.unavailable(address, "no time is left; nothing was written");
          }
        };
    Function<RedisLink, Object> evaluate =
        link -> {
          requireTime.run();
          try {
            return link.send(deadlineNanos, "EVALSHA", request);
          } catch (JedisDataException e) {
            if (!RedisErrors.codeOf(e).equals("NOSCRIPT")) {
              throw e;
            }
            request.set(0, script.source());
            requireTime.run();
            return link.send(deadlineNanos, "EVAL", request);
          }
        };
    return (List<?>) use(script.writes(), deadlineNanos, write, requireTime, evaluate);
  }

  /** Runs a command that changes nothing. */
  Object read(Duration timeout, String command, Object... arguments) {
    long deadlineNanos = RedisLink.deadlineAfter(timeout);
    return use(
        false,
        deadlineNanos,
        Optional.empty(),
        () -> {},
        link -> link.send(deadlineNanos, command, List.of(arguments)));
  }

  /** Translates an error that a script caught from a command, and returned as text. */
  public IncumbentException errorOf(String reply) {
    return RedisErrors.ofReply(address, address.login(), reply);
  }

  InetSocketAddress primary(long deadlineNanos) {
    return primary(deadlineNanos, () -> {});
  }

  private InetSocketAddress primary(long deadlineNanos, Runnable check) {
    return sentinels.map(it -> it.primary(deadlineNanos, check)).orElse(address.hosts().getFirst());
  }

  private Object use(
      boolean writes,
      long deadlineNanos,
      Optional<WriteDeadline> write,
      Runnable requireTime,
      Function<RedisLink, Object> request) {
    Checked connection = borrow(primary(deadlineNanos, requireTime), deadlineNanos, write);
    boolean reusable = false;
    try {
      if (deadlineNanos - System.nanoTime() <= 0) {
        reusable = true;
        throw RedisErrors.unavailable(address, "connecting took too long; nothing was sent");
      }
      Object reply = watched(connection.link(), write, request);
      reusable = true;
      return reply;
    } catch (JedisDataException e) {
      // Not reused: after a failover, the same host name can resolve to another server.
      throw RedisErrors.of(address, address.login(), e);
    } catch (JedisException e) {
      discardIdle();
      throw writes ? RedisErrors.unknown(address, e) : RedisErrors.of(address, address.login(), e);
    } finally {
      if (!reusable || !offer(connection)) {
        discard(connection.link());
      }
    }
  }

  private <T> T watched(
      RedisLink link, Optional<WriteDeadline> write, Function<RedisLink, T> request) {
    var watch =
        write.map(it -> CallWatch.aborting(it::hasPassed, () -> discard(link))).orElse(null);
    try (watch) {
      return request.apply(link);
    }
  }

  private Checked borrow(
      InetSocketAddress primary, long deadlineNanos, Optional<WriteDeadline> write) {
    Optional<Checked> kept = poll();
    if (kept.isPresent()) {
      RedisLink link = kept.get().link();
      try {
        if (link.server().equals(primary)) {
          boolean due = System.nanoTime() - kept.get().untilNanos() >= 0;
          return due ? watched(link, write, it -> check(it, deadlineNanos)) : kept.get();
        }
      } catch (JedisException | IncumbentException _) {
        // A new connection reports the problem, if it persists.
      }
      discard(link);
      discardIdle();
    }
    return watched(register(new RedisLink(primary)), write, it -> connect(it, deadlineNanos));
  }

  private Checked connect(RedisLink link, long deadlineNanos) {
    try {
      link.open(address, address.login(), deadlineNanos);
      Checked checked = check(link, deadlineNanos);
      if (address.database() != 0) {
        select(link, deadlineNanos);
      }
      return checked;
    } catch (RuntimeException e) {
      discard(link);
      throw e instanceof JedisException jedis ? RedisErrors.of(address, address.login(), jedis) : e;
    }
  }

  private void select(RedisLink link, long deadlineNanos) {
    try {
      var _ = link.send(deadlineNanos, "SELECT", List.of(address.database()));
    } catch (JedisDataException e) {
      throw RedisErrors.codeOf(e).equals("ERR")
          ? RedisErrors.denied(
              address, "the server has no database " + address.database() + ". Use a lower number")
          : e;
    }
  }

  private Checked check(RedisLink link, long deadlineNanos) {
    new RedisInfo(address, link.send(deadlineNanos, "INFO", List.of())).requireSuitable();
    return new Checked(link, RedisLink.deadlineAfter(CHECK_EVERY));
  }

  private synchronized RedisLink register(RedisLink link) {
    if (closed) {
      link.close();
      throw RedisErrors.unavailable(address, "this client is closed");
    }
    open.add(link);
    return link;
  }

  private synchronized Optional<Checked> poll() {
    return Optional.ofNullable(idle.pollFirst());
  }

  private synchronized boolean offer(Checked connection) {
    return open.contains(connection.link())
        && idle.size() < MAX_IDLE
        && idle.offerFirst(connection);
  }

  private synchronized void discard(RedisLink link) {
    open.remove(link);
    link.close();
  }

  /** A failure of one connection has probably broken the others too. */
  private synchronized void discardIdle() {
    idle.forEach(it -> discard(it.link()));
    idle.clear();
  }

  /** Closes all connections, including those in use. */
  @Override
  public synchronized void close() {
    closed = true;
    sentinels.ifPresent(RedisSentinels::close);
    open.forEach(RedisLink::close);
    open.clear();
    idle.clear();
  }
}
