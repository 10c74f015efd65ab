package dev.incumbent.fence.redis;

import dev.incumbent.coordinators.redis.LuaScript;
import dev.incumbent.coordinators.redis.RedisConnections;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.WriterIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One leadership's access to Redis. Each call checks the fence and runs in the same Lua script
 * (S-3). It is sent once, and waits for the fence's timeout, by default 5 s, but only while the
 * lease is valid.
 *
 * <p>A key or argument is a {@code String}, a {@code byte[]} or a {@code Number}.
 *
 * <p>Errors:
 *
 * <ul>
 *   <li>{@link dev.incumbent.error.StaleTokenException} if a successor has claimed the fence.
 *   <li>{@link dev.incumbent.error.LeadershipLostException} if the leadership has ended, or the
 *       server has failed over or restarted since the claim. Only a new leadership can write again,
 *       so the call also {@linkplain Leadership#giveUp gives up} this one.
 *   <li>{@link dev.incumbent.error.RejectedException} if the fence is missing, access is denied, or
 *       a command is invalid.
 *   <li>{@link dev.incumbent.error.UnavailableException} if the server is unreachable or full.
 *   <li>{@link dev.incumbent.error.OutcomeUnknownException} if the reply was lost, or a script
 *       failed. In all other cases nothing was written.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class FencedRedis {
  /** Lua's stack holds 8,000 values, and a command's arguments are on it twice. */
  private static final int MAX_ARGUMENTS = 3_000;

  private static final LuaScript COMMAND = RedisFenceRecord.checked("return call(unpack(ARGV))");

  private final RedisFenceRecord record;
  private final WriterIdentity writer;
  private final Optional<Leadership> leadership;

  FencedRedis(RedisFenceRecord record, WriterIdentity writer, Optional<Leadership> leadership) {
    this.record = record;
    this.writer = writer;
    this.leadership = leadership;
  }

  /**
   * Runs one command, which can be any that Redis allows in a script.
   *
   * <p>That excludes {@code MULTI} and {@code WAIT}. Blocking commands do not block.
   *
   * @param arguments at most 3,000
   */
  public RedisReply call(String command, Object... arguments) {
    if (arguments.length > MAX_ARGUMENTS) {
      throw new IllegalArgumentException(
          "a fenced command has %s arguments: use at most %s, or loop in a script"
              .formatted(arguments.length, MAX_ARGUMENTS));
    }
    List<Object> all = new ArrayList<>(List.of(command));
    all.addAll(List.of(arguments));
    return run(COMMAND, List.of(), all, record::errorOf);
  }

  /**
   * Runs a Lua script under one check. Redis does not roll back a script that fails halfway.
   *
   * @param lua the script, without a {@code #!} line. Pass data in {@code keys} and {@code
   *     arguments}, which it reads as {@code KEYS} and {@code ARGV}, and never in its text
   */
  public RedisReply script(String lua, List<?> keys, List<?> arguments) {
    return run(RedisFenceRecord.checked(lua), keys, arguments, FencedRedis::scriptFailed);
  }

  private static IncumbentException scriptFailed(String error) {
    String message = "the script failed, and its earlier writes were not rolled back: " + error;
    return Failure.of(FailureCode.OUTCOME_UNKNOWN, message).toException();
  }

  private RedisReply run(
      LuaScript script,
      List<?> keys,
      List<?> arguments,
      Function<String, IncumbentException> failed) {
    keys.forEach(FencedRedis::requireArgument);
    arguments.forEach(FencedRedis::requireArgument);
    List<?> reply = whileLeading(script, keys, arguments);
    return switch (RedisConnections.text(reply.get(0))) {
      case "done" -> new RedisReply(reply.get(1));
      case "failed" -> throw failed.apply(RedisConnections.text(reply.get(1)));
      default -> throw writer.rejected(rejection(reply));
    };
  }

  private Failure rejection(List<?> reply) {
    return record
        .requireState(reply)
        .findRejection(writer)
        .orElseGet(() -> record.serverChanged(writer));
  }

  private static void requireArgument(Object value) {
    if (!(value instanceof String || value instanceof byte[] || value instanceof Number)) {
      throw new IllegalArgumentException(
          "a Redis key or argument must be a String, a byte[] or a Number, not "
              + (value == null ? "null" : value.getClass().getName()));
    }
  }

  private List<?> whileLeading(LuaScript script, List<?> keys, List<?> arguments) {
    if (leadership.isEmpty()) {
      return record.write(script, writer, keys, arguments);
    }
    try {
      return leadership.get().call(() -> record.write(script, writer, keys, arguments));
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException("a fenced call threw an undeclared checked exception", e);
    }
  }
}
