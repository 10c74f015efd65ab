package dev.incumbent.coordinators.redis;

import static dev.incumbent.coordinators.redis.RedisConnections.text;
import static dev.incumbent.coordinators.redis.RedisConnections.texts;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.client.store.ForgetfulStore;
import dev.incumbent.client.store.StoredClusterId;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.store.internal.ListedNames;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Keeps each election in a hash, and their names in a sorted set. The server is identified by its
 * replication id, so the protocol waits a full lease after a restart or a failover. A client that
 * connects later sees no change, and waits until the server's uptime has reached its TTL.
 *
 * <p>Losing all data is routine for Redis, so it is treated as a rollback, not as a replaced store.
 * The next write restores the cluster id, and a new client derives the same id from the URI. With a
 * random id, running clients and fences would reject the store until an operator stepped in.
 *
 * <p>Thread-safe.
 *
 * <p>{@code PREFIX:id} holds the cluster id, and {@code PREFIX:elections} the names. {@code
 * PREFIX:election:NAME} has readable {@code token} and {@code holder} fields. No key expires.
 * Elections continue when the server reaches {@code maxmemory}. A server that is a replica, or has
 * reached {@code maxclients}, is an outage.
 *
 * <p>Each read or write is one script, and each write is announced on {@code PREFIX:changes}.
 * {@code INFO} counts the commands within scripts too: about five per script.
 */
final class RedisLeaseStore implements LeaseStore, ForgetfulStore {
  /** A subscription that is silent for this long is replaced, in case its connection is dead. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(30);

  private static final LuaScript IDENTIFY =
      LuaScript.essential(
          """
          call('SET', KEYS[1], ARGV[1], 'NX')
          return {call('GET', KEYS[1])}
          """);

  /** Also returns the uptime, unless the caller already knows this server. */
  private static final LuaScript READ =
      LuaScript.reading(
          """
          local record = call('HMGET', KEYS[2], 'version', 'token', 'holder', 'body')
          local server = primary()
          local info = server ~= ARGV[1] and call('INFO', 'server')
          return {call('GET', KEYS[1]), server, record[1], record[2], record[3], record[4], info}
          """);

  /** Versions are compared as text, because Lua's numbers cannot hold 64 bits. */
  private static final LuaScript COMPARE_AND_SET =
      LuaScript.essential(
          """
          local id, expected, on, name, channel, version, token, holder, body = unpack(ARGV)
          local found = call('GET', KEYS[1])
          if (found and found ~= id) or (on ~= primary() and on ~= '')
              or (call('HGET', KEYS[2], 'version') or '0') ~= expected then
            return {found, 0}
          end
          if not found then call('SET', KEYS[1], id) end
          call('ZADD', KEYS[3], 0, name)
          call('HSET', KEYS[2], 'version', version, 'token', token, 'holder', holder, 'body', body)
          redis.pcall('PUBLISH', channel, name)
          return {id, 1}
          """);

  private final RedisAddress address;
  private final String prefix;
  private final Duration timeout;
  private final RedisConnections connections;
  private final AtomicReference<String> id = new AtomicReference<>("");
  private Optional<RedisLoop> subscription = Optional.empty();
  private boolean warnedOfSubscription;
  private volatile boolean createsId = true;

  /** The server that answered the last read. {@link #startedNanos} includes its start. */
  private volatile String knownServer = "";

  private volatile OptionalLong startedNanos = OptionalLong.empty();

  RedisLeaseStore(RedisAddress address, Duration callTimeout) {
    this.address = address;
    this.prefix = address.name().orElse("incumbent");
    this.timeout = callTimeout.multipliedBy(9).dividedBy(10);
    this.connections = new RedisConnections(address);
  }

  @Override
  public StoreCapabilities capabilities() {
    return new StoreCapabilities(true, Duration.ofMillis(250), Duration.ofSeconds(1));
  }

  @Override
  public boolean disableSetup() {
    createsId = false;
    return true;
  }

  @Override
  public String clusterId() {
    if (knownId().isEmpty()) {
      // Reads first, so that an observer needs no permission to write.
      String found = texts(connections.read(timeout, "MGET", idKey())).getFirst();
      if (found.isEmpty()) {
        if (!createsId) {
          throw StoredClusterId.missing();
        }
        found = text(run(IDENTIFY, List.of(idKey()), address.derivedId(prefix)).getFirst());
      }
      if (found.isEmpty()) {
        throw RedisErrors.denied(address, "key '" + idKey() + "' is empty. Delete it");
      }
      id.compareAndSet("", found);
    }
    return knownId();
  }

  private String knownId() {
    return String.valueOf(id.get());
  }

  @Override
  public BackendReport inspect() {
    var _ = clusterId();
    return new RedisInfo(address, connections.read(timeout, "INFO")).report(syncsEveryWrite());
  }

  private Optional<Boolean> syncsEveryWrite() {
    try {
      Object settings =
          connections.read(timeout, "CONFIG", "GET", "appendfsync", "no-appendfsync-on-rewrite");
      return Optional.of(texts(settings).containsAll(List.of("always", "no")));
    } catch (StoreDeniedException | RejectedException _) {
      // Hosted servers disable CONFIG.
      return Optional.empty();
    }
  }

  @Override
  public Optional<StoredRecord> read(ElectionName election) {
    return sight(election).stored();
  }

  @Override
  public Sighting sight(ElectionName election) {
    var _ = clusterId();
    List<?> reply = run(READ, List.of(idKey(), recordKey(election)), knownServer);
    requireSameId(text(reply.get(0)));
    Optional<String> server = Optional.of(text(reply.get(1)));
    if (reply.get(6) != null) {
      sawServer(server.get(), new RedisInfo(address, reply.get(6)).minUptime());
    }
    if (reply.get(2) == null) {
      return new Sighting(Optional.empty(), server);
    }
    String version = text(reply.get(2));
    String token = text(reply.get(3));
    if (!(reply.get(5) instanceof byte[] body) || !(version + " " + token).matches("-?\\d+ \\d+")) {
      throw RedisErrors.denied(
          address, "key '" + recordKey(election) + "' is not an election. Use another prefix");
    }
    StoredRecord stored =
        new StoredRecord(
            Long.parseLong(version), Long.parseLong(token), text(reply.get(4)), Bytes.copyOf(body));
    return new Sighting(Optional.of(stored), server);
  }

  /** Keeps the first estimate for a server, so that only the monotonic clock ends the wait. */
  private synchronized void sawServer(String server, Duration uptime) {
    long nanos = System.nanoTime() - uptime.toNanos();
    if (!server.equals(knownServer) && nanos - startedNanos.orElse(nanos) >= 0) {
      startedNanos = OptionalLong.of(nanos);
    }
    knownServer = server;
  }

  @Override
  public OptionalLong startedNanos() {
    return startedNanos;
  }

  @Override
  public boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next) {
    return compareAndSet(election, ifVersion, next, Optional.empty());
  }

  @Override
  public boolean compareAndSet(
      ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    List<?> reply =
        run(
            COMPARE_AND_SET,
            List.of(idKey(), recordKey(election), namesKey()),
            clusterId(),
            ifVersion,
            server.orElse(""),
            election.value(),
            channel(),
            next.version(),
            next.token(),
            next.holder(),
            next.body().toArray());
    requireSameId(text(reply.get(0)));
    return text(reply.get(1)).equals("1");
  }

  private List<?> run(LuaScript script, List<String> keys, Object... arguments) {
    try {
      return connections.run(script, keys, List.of(arguments), () -> timeout);
    } catch (RejectedException e) {
      // For example, a key of another type, or scripting that is disabled.
      throw new StoreDeniedException(e.failure().message(), e);
    }
  }

  private void requireSameId(String found) {
    if (!found.isEmpty() && !found.equals(knownId())) {
      String message =
          ("%s: key '%s' has another cluster id, so the elections that this process was using have"
                  + " been replaced. Restore the id (SET %2$s %s), or restart this process")
              .formatted(address, idKey(), knownId());
      throw Failure.of(FailureCode.LEADERSHIP_LOST, message).toException();
    }
  }

  @Override
  public List<ElectionName> list(String namePrefix, String after, int limit) {
    return ListedNames.page(after, limit, (last, wanted) -> keys(namePrefix, last, wanted));
  }

  private List<String> keys(String namePrefix, String after, int limit) {
    boolean afterPrefix =
        Arrays.compareUnsigned(after.getBytes(UTF_8), namePrefix.getBytes(UTF_8)) >= 0;
    String from = afterPrefix ? "(" + after : "[" + namePrefix;
    // No byte of UTF-8 is 0xff, so this is above every name with the prefix.
    byte[] to = ("(" + namePrefix + " ").getBytes(UTF_8);
    to[to.length - 1] = (byte) 0xff;
    Object names =
        connections.read(timeout, "ZRANGE", namesKey(), from, to, "BYLEX", "LIMIT", 0, limit);
    return texts(names);
  }

  @Override
  public synchronized void onChange(Consumer<ElectionName> changed) {
    subscription =
        Optional.of(RedisLoop.start("incumbent-redis-changes", loop -> subscribe(loop, changed)));
  }

  private void subscribe(RedisLoop loop, Consumer<ElectionName> changed) {
    long deadlineNanos = RedisLink.deadlineAfter(timeout);
    try (RedisLink link = loop.own(new RedisLink(connections.primary(deadlineNanos)))) {
      link.open(address, address.login(), deadlineNanos);
      var _ = link.send(deadlineNanos, "SUBSCRIBE", List.of(channel()));
      while (link.server().equals(connections.primary(System.nanoTime()))) {
        List<String> message = texts(link.receive(RedisLink.deadlineAfter(MAX_SILENCE)));
        changed.accept(new ElectionName(message.get(2)));
      }
    } catch (JedisDataException e) {
      if (RedisErrors.codeOf(e).equals("NOPERM") && !warnedOfSubscription) {
        warnedOfSubscription = true;
        System.getLogger(RedisLeaseStore.class.getPackageName())
            .log(
                Level.WARNING,
                "%s: the user may not subscribe, so this client polls. Grant +subscribe +publish &%s"
                    .formatted(address, channel()));
      }
    }
  }

  private String idKey() {
    return prefix + ":id";
  }

  private String namesKey() {
    return prefix + ":elections";
  }

  private String recordKey(ElectionName election) {
    return prefix + ":election:" + election.value();
  }

  private String channel() {
    return prefix + ":changes";
  }

  @Override
  public synchronized void close() {
    subscription.ifPresent(RedisLoop::close);
    connections.close();
  }
}
