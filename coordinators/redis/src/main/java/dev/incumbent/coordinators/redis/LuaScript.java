package dev.incumbent.coordinators.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.jetbrains.annotations.ApiStatus;

/**
 * A script and the digest by which a server caches it. Public only for the Redis fence; not a
 * stable API.
 *
 * <p>Every script can use two functions. {@code call} is {@code redis.call}, but reports a missing
 * permission with the code {@code NOPERM} on every server version. {@code primary} returns the
 * replication id, which changes with every restart and failover, and fails on a replica.
 *
 * <p>Immutable and thread-safe.
 */
@ApiStatus.Internal
public final class LuaScript {
  /** One line, so that it does not shift the line numbers in the errors of a user's script. */
  private static final String FUNCTIONS =
      """
      local function call(...)
        local reply = redis.pcall(...)
        if type(reply) ~= 'table' or not reply.err then return reply end
        local known, allowed = pcall(redis.acl_check_cmd, ...)
        if known and not allowed then error({err = 'NOPERM to run ' .. (...)}) end
        error((...) == 'INFO' and {err = 'NOINFO in scripts'} or reply)
      end
      local function primary()
        local info = call('INFO', 'replication')
        if not info:find('role:master', 1, true) then error({err = 'READONLY replica'}) end
        return info:match('master_replid:(%x+)') or error({err = 'NOINFO about replication'})
      end
      """
          .replace('\n', ' ');

  private final String source;
  private final String digest;
  private final boolean writes;

  private LuaScript(String header, String body, boolean writes) {
    this.source = header + FUNCTIONS + body;
    this.writes = writes;
    try {
      byte[] sha1 = MessageDigest.getInstance("SHA-1").digest(source.getBytes(UTF_8));
      this.digest = HexFormat.of().formatHex(sha1);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM lacks SHA-1", e);
    }
  }

  /** Returns a script that changes nothing. */
  public static LuaScript reading(String body) {
    return new LuaScript("#!lua flags=no-writes\n", body, false);
  }

  /** Returns a script that writes even when the server has reached its memory limit. */
  public static LuaScript essential(String body) {
    return new LuaScript("#!lua flags=allow-oom\n", body, true);
  }

  /** Returns a script whose writes are subject to the server's memory limit. */
  public static LuaScript writing(String body) {
    return new LuaScript("", body, true);
  }

  String source() {
    return source;
  }

  String digest() {
    return digest;
  }

  boolean writes() {
    return writes;
  }
}
