package dev.incumbent.fence.redis;

import dev.incumbent.coordinators.redis.LuaScript;
import dev.incumbent.coordinators.redis.RedisConnections;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.fencing.internal.RefusedLogin;
import dev.incumbent.fencing.internal.RejectedWrites;
import dev.incumbent.threads.internal.WriteDeadline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The hash that holds a fence, and the scripts that use it. Tokens are stored as text, because Lua
 * prints large numbers inexactly.
 *
 * <p>Each script gets the hash as its last key and a token space, token and grant as its last
 * arguments. It returns the record as it was before the script, so that {@link FenceState} can
 * report the reason for a rejection.
 */
final class RedisFenceRecord {
  static final String KEY_SUFFIX = ":incumbent-fence";

  /** Removes the fence's key and arguments, which leaves only those of a user's script. */
  private static final String LOAD =
      """
      local key = table.remove(KEYS)
      local grant, token = table.remove(ARGV), table.remove(ARGV)
      local election, cluster = table.remove(ARGV), table.remove(ARGV)
      local fence = call('HMGET', key, 'cluster', 'election', 'token', 'grant', 'claimed', 'server')
      local on = primary()
      local same_space = fence[1] == cluster and fence[2] == election
      local before = {'record', on, unpack(fence)}
      """
          .replace('\n', ' ');

  /** A claim made on another replication id may have been overtaken by one that was lost. */
  private static final String CHECK =
      """
      if not (same_space and fence[3] == token and fence[4] == grant and fence[6] == on) then
        return before
      end
      """
          .replace('\n', ' ');

  private static final String RUN =
      """

      end)
      if type(result) == 'table' and result.err then return {'failed', result.err} end
      if not ok then return {'failed', tostring(result)} end
      return {'done', result or false}
      """;

  static final LuaScript READ = LuaScript.reading(LOAD + "return before");

  static final LuaScript CREATE =
      LuaScript.essential(
          LOAD
              + """
              if not fence[1] then
                call('HSET', key, 'cluster', cluster, 'election', election, 'token', token)
              end
              return before
              """);

  /** A repeated claim must not store the replication id again: it would undo {@link #CHECK}. */
  private static final LuaScript CLAIM =
      LuaScript.essential(
          LOAD
              + """
              if same_space and tonumber(fence[3]) < tonumber(token) then
                local now = call('TIME')[1]
                call('HSET', key, 'token', token, 'grant', grant, 'claimed', now, 'server', on)
              end
              return before
              """);

  /** Takes one more argument: the token that the fence must still have. */
  static final LuaScript MOVE =
      LuaScript.essential(
          LOAD
              + """
              if fence[3] == ARGV[1] then
                call('HSET', key, 'cluster', cluster, 'election', election, 'token', token,
                    'grant', '', 'claimed', '', 'server', '')
              end
              return before
              """);

  private final RedisConnections connections;
  private final String scope;
  private final String key;
  private final Duration writeTimeout;

  RedisFenceRecord(RedisConnections connections, String scope, Duration writeTimeout) {
    this.writeTimeout = writeTimeout;
    this.connections = connections;
    this.scope = scope;
    this.key = scope + KEY_SUFFIX;
  }

  /** Returns a script that runs {@code body} if the fence accepts the writer. */
  static LuaScript checked(String body) {
    return LuaScript.writing(LOAD + CHECK + "local ok, result = pcall(function() " + body + RUN);
  }

  /** Returns the last four arguments of a script. */
  static List<Object> identity(TokenSpace space, long token, String grant) {
    return List.of(space.cluster(), space.election().value(), token, grant);
  }

  private static List<Object> identity(WriterIdentity writer) {
    return identity(writer.space(), writer.token().value(), writer.grant().toString());
  }

  /** Claims, within the time that the claim has left. */
  List<?> claim(WriterIdentity writer) {
    Supplier<Duration> left = () -> Duration.ofMillis(writer.requireMillisLeft("nothing was sent"));
    return run(CLAIM, List.of(), identity(writer), left, Optional.empty());
  }

  /** Runs a writer's script, and waits for the fence's timeout while its lease is valid. */
  List<?> write(LuaScript script, WriterIdentity writer, List<?> keys, List<?> arguments) {
    List<Object> all = new ArrayList<>(arguments);
    all.addAll(identity(writer));
    Supplier<Duration> limit =
        () -> {
          var _ = writer.requireMillisLeft("nothing was sent");
          return writeTimeout;
        };
    return run(
        script, keys, all, limit, Optional.of(new WriteDeadline(writeTimeout, writer.remaining())));
  }

  List<?> run(LuaScript script, List<?> arguments, Duration timeout) {
    return run(script, List.of(), arguments, () -> timeout, Optional.empty());
  }

  private List<?> run(
      LuaScript script,
      List<?> keys,
      List<?> arguments,
      Supplier<Duration> timeout,
      Optional<WriteDeadline> write) {
    List<Object> allKeys = new ArrayList<>(keys);
    allKeys.add(key);
    try {
      return connections.run(script, allKeys, arguments, timeout, write);
    } catch (StoreDeniedException e) {
      throw asRejection(e);
    }
  }

  /** Translates the error of a user's command. */
  IncumbentException errorOf(String reply) {
    IncumbentException error = connections.errorOf(reply);
    return error instanceof StoreDeniedException denied ? asRejection(denied) : error;
  }

  private static RejectedException asRejection(StoreDeniedException e) {
    return new RejectedException(RefusedLogin.rejection(e.failure().message(), true));
  }

  Optional<FenceState> findState(List<?> reply) {
    List<String> fields = RedisConnections.texts(reply);
    if (reply.get(2) == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new FenceState(
              scope,
              new TokenSpace(fields.get(2), new ElectionName(fields.get(3))),
              Long.parseLong(fields.get(4)),
              fields.get(5),
              Optional.of(fields.get(6))
                  .filter(seconds -> !seconds.isEmpty())
                  .map(seconds -> Instant.ofEpochSecond(Long.parseLong(seconds)))));
    } catch (IllegalArgumentException _) {
      String message = "key '" + key + "' is not a valid fence: restore it, or use another scope";
      throw Failure.of(FailureCode.REJECTED, message).toException();
    }
  }

  FenceState requireState(List<?> reply) {
    String remedy =
        "run 'incumbent fence create'. If it existed, the server has lost its data: also enable"
            + " appendonly";
    return findState(reply)
        .orElseThrow(() ->
            RejectedWrites.note(
                FenceState.missing(scope, "key '" + key + "'", remedy).toException()));
  }

  /** Returns whether the last claim was made on the replication id that the server has now. */
  static boolean isClaimedHere(List<?> reply) {
    return RedisConnections.text(reply.get(1)).equals(RedisConnections.text(reply.get(7)));
  }

  Failure serverChanged(WriterIdentity writer) {
    String message =
        ("fence scope '%s' was claimed with token %s before a Redis failover, restart or change of"
                + " replication, so a later claim may have been lost. Stop the work and campaign"
                + " again, so that a new leadership claims the fence")
            .formatted(scope, writer.token());
    return new Failure(FailureCode.LEADERSHIP_LOST, message, writer.token().toString(), "");
  }
}
