package dev.incumbent.coordinators.redis;

import dev.incumbent.election.BackendReport;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A parsed {@code INFO} reply, with the suitability and durability checks based on it. */
final class RedisInfo {
  private final RedisAddress address;
  private final Map<String, String> fields = new HashMap<>();

  RedisInfo(RedisAddress address, Object reply) {
    this.address = address;
    RedisConnections.text(reply)
        .lines()
        .map(line -> line.split(":", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> fields.put(parts[0], parts[1]));
  }

  private String get(String field) {
    return fields.getOrDefault(field, "");
  }

  /** Throws unless this is a standalone primary that runs the scripts and keeps their keys. */
  void requireSuitable() {
    if (fields.containsKey("sentinel_masters")) {
      throw RedisErrors.denied(
          address,
          "the server is a Sentinel. Add ?sentinel=PRIMARY with the name that it monitors");
    }
    if (get("cluster_enabled").equals("1")) {
      throw RedisErrors.denied(
          address, "Redis Cluster is not supported. Use a standalone server, or Sentinel");
    }
    if (get("redis_version").matches("[1-6]\\..*")) {
      throw RedisErrors.denied(
          address, "Redis " + get("redis_version") + " is too old. Use 7.0 or later, or Valkey");
    }
    if (get("role").isEmpty()) {
      throw RedisErrors.noReplicationInfo(address);
    }
    if (!get("role").equals("master")) {
      throw RedisErrors.replica(address);
    }
    if (get("maxmemory_policy").startsWith("allkeys")) {
      throw RedisErrors.denied(
          address,
          "maxmemory-policy %s can evict elections and fences. Set it to noeviction or to a"
                  .formatted(get("maxmemory_policy"))
              + " volatile-* policy");
    }
  }

  /**
   * A lower bound of the uptime, which the server computes from whole seconds of its wall clock. It
   * is zero if that clock was set back. A server that hides its uptime counts as an old one.
   */
  Duration minUptime() {
    String seconds = get("uptime_in_seconds");
    if (!seconds.matches("-?\\d{1,9}")) {
      return Duration.ofDays(1);
    }
    String now = get("server_time_usec");
    long micros = now.matches("\\d{1,18}") ? Long.parseLong(now) % 1_000_000 : 0;
    Duration uptime = Duration.ofSeconds(Long.parseLong(seconds) - 1, micros * 1_000);
    return uptime.isNegative() ? Duration.ZERO : uptime;
  }

  /**
   * @param syncsEveryWrite empty if the user may not read the configuration
   */
  BackendReport report(Optional<Boolean> syncsEveryWrite) {
    BackendReport report = durability(syncsEveryWrite);
    String micros = get("server_time_usec");
    return micros.matches("\\d{1,18}")
        ? report.at(Instant.EPOCH.plus(Long.parseLong(micros), ChronoUnit.MICROS))
        : report;
  }

  private BackendReport durability(Optional<Boolean> syncsEveryWrite) {
    if (address.sentinel().isPresent() || !get("connected_slaves").equals("0")) {
      return BackendReport.atRisk(
          "replication is asynchronous, so a failover can lose acknowledged writes",
          "Fence the work, because a token can be granted twice after a failover.");
    }
    String remedy =
        "Set appendonly yes, appendfsync always and no-appendfsync-on-rewrite no, or fence the"
            + " work.";
    if (!get("aof_enabled").equals("1")) {
      return BackendReport.atRisk("appendonly is off, so a restart can lose writes", remedy);
    }
    if (syncsEveryWrite.isEmpty()) {
      return BackendReport.unknown(remedy);
    }
    return syncsEveryWrite.get()
        ? BackendReport.durable("appendfsync is always, and there is no replica")
        : BackendReport.atRisk("writes are acknowledged before they are synced", remedy);
  }
}
