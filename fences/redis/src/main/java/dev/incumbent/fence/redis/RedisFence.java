package dev.incumbent.fence.redis;

import dev.incumbent.coordinators.redis.RedisAddress;
import dev.incumbent.coordinators.redis.RedisConnections;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Names;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.ContentFence;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceSettings;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A fence in Redis or Valkey. A leader runs commands and scripts through {@link #as(Leadership)}.
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#S-3">S-3 and S-4</a> for writes through {@link
 * FencedRedis}, on one primary. A failover or restart can lose a claim, so afterwards the fence
 * rejects all writes until a new leadership has claimed it.
 *
 * <p>Not guaranteed: anything while two primaries accept writes; that an acknowledged write
 * survives a failover or restart; fencing of writes that bypass this class. Redis Cluster and the
 * {@code allkeys-*} eviction policies are rejected.
 *
 * <p>Thread-safe. It has its own connections, which {@link #close} closes.
 *
 * <p>The fence stores the server's replication id with each claim, and rejects all writes once that
 * id has changed.
 *
 * <p>The scope is only a name, and neither limits nor guards particular keys. The fence does not
 * detect that you have restored it into a running server, with {@code RESTORE} for example. It
 * admits a former leader whose claim is first sent after a failover that lost its successor's. That
 * needs overlapping leaderships, as with {@code ON_SUSPICION}.
 */
public final class RedisFence implements ContentFence {
  private static final int MAX_CONTENT_BYTES = 16 << 20;

  private final String scope;
  private final Duration timeout;
  private final RedisConnections connections;
  private final RedisFenceRecord record;

  private RedisFence(RedisAddress address, String scope, Duration timeout) {
    this.scope = RedisAddress.requireName(scope);
    this.timeout = timeout;
    this.connections = new RedisConnections(address);
    this.record = new RedisFenceRecord(connections, scope, timeout);
  }

  /**
   * Returns the fence at {@code redis[s]://HOST[:PORT][/DATABASE]/SCOPE}, without connecting. The
   * password is in the URI or in {@code INCUMBENT_REDIS_PASSWORD}. The fence's name is {@code
   * redis:SCOPE}.
   *
   * @throws IllegalArgumentException if the URI is invalid; the message contains no secret
   */
  public static RedisFence of(String uri) {
    return of(uri, FenceSettings.of(System.getenv()));
  }

  /**
   * Like {@link #of(String)}, with another environment or timeout. The option {@link
   * FenceSettings#SCOPE} can replace the scope in the URI.
   */
  public static RedisFence of(String uri, FenceSettings settings) {
    RedisAddress address = RedisAddress.of("fence", CoordinatorUri.of(uri), settings.environment());
    Optional<String> option = settings.find(FenceSettings.SCOPE);
    Optional<String> scope = address.name().or(() -> option);
    if (scope.isEmpty() || (option.isPresent() && !option.equals(scope))) {
      throw new IllegalArgumentException(
          "fence '%s' needs exactly one scope: use redis://HOST/SCOPE, or the scope option"
              .formatted(address));
    }
    return new RedisFence(address, scope.get(), settings.timeout());
  }

  @Override
  public String name() {
    return "redis:" + scope;
  }

  @Override
  public String scope() {
    return scope;
  }

  /** Returns the leader's access to the server. Its calls delay the release (S-5). */
  public FencedRedis as(Leadership leadership) {
    return new FencedRedis(record, WriterIdentity.of(leadership), Optional.of(leadership));
  }

  /**
   * Returns access for a writer whose leadership is held elsewhere, such as in another process, or
   * {@linkplain WriterIdentity#of(Leadership) was asked to stop}.
   */
  public FencedRedis as(WriterIdentity writer) {
    return new FencedRedis(record, writer, Optional.empty());
  }

  /**
   * Sets the key {@code name} to at most 16 MiB of content. It is only as durable as the server
   * makes any write.
   */
  @Override
  public void replace(WriterIdentity writer, String name, InputStream content) throws IOException {
    if (name.isEmpty() || name.endsWith(RedisFenceRecord.KEY_SUFFIX)) {
      throw new IllegalArgumentException(
          "the key is empty or belongs to a fence: use another name");
    }
    byte[] value = content.readNBytes(MAX_CONTENT_BYTES + 1);
    if (value.length > MAX_CONTENT_BYTES) {
      throw new IllegalArgumentException("the content is too large: the maximum is 16 MiB");
    }
    var _ = as(writer).call("SET", name, value);
  }

  @Override
  public boolean create(TokenSpace space) {
    Names.require("cluster id", space.cluster());
    List<Object> unclaimed = RedisFenceRecord.identity(space, 0, "");
    Optional<FenceState> before =
        record.findState(record.run(RedisFenceRecord.CREATE, unclaimed, timeout));
    before.ifPresent(it -> it.requireSpace(space));
    return before.isEmpty();
  }

  @Override
  public Optional<FenceState> findState() {
    return record.findState(read(timeout));
  }

  private List<?> read(Duration atMost) {
    return record.run(RedisFenceRecord.READ, List.of("", "", "", ""), atMost);
  }

  @Override
  public void claim(Claim claim) {
    WriterIdentity writer = WriterIdentity.of(claim);
    List<?> before = record.claim(writer);
    boolean raised = record.requireState(before).mustRaise(claim);
    if (!raised && !RedisFenceRecord.isClaimedHere(before)) {
      throw record.serverChanged(writer).toException();
    }
  }

  @Override
  public long move(TokenSpace to, OptionalLong floor, Duration atMost) {
    Names.require("cluster id", to.cluster());
    long startNanos = System.nanoTime();
    FenceState state = record.requireState(read(atMost));
    while (floor.isEmpty() || !state.isMovedTo(to, floor.getAsLong())) {
      long expected = state.token();
      long next = state.floorForMove(floor);
      Duration left = atMost.minusNanos(System.nanoTime() - startNanos);
      if (left.isNegative()) {
        String message = "fence scope '" + scope + "' was not moved in time: try again";
        throw Failure.of(FailureCode.UNAVAILABLE, message).toException();
      }
      List<Object> arguments = new ArrayList<>(List.of(expected));
      arguments.addAll(RedisFenceRecord.identity(to, next, ""));
      state = record.requireState(record.run(RedisFenceRecord.MOVE, arguments, left));
      if (state.token() == expected) {
        return next;
      }
    }
    return floor.getAsLong();
  }

  /** Connects, and checks that the fence exists and that the server is suitable. */
  @Override
  public void rehearse() {
    var _ = record.requireState(read(timeout));
  }

  @Override
  public void close() {
    connections.close();
  }
}
