package dev.incumbent.shards;

import java.time.Duration;

/**
 * The shards as one member sees them. If it cannot read the coordinator for a TTL, it sees no other
 * members, and their shards count as unowned.
 *
 * @param members the live members with the same shard count
 * @param owned the shards that this member serves
 * @param unowned the shards that no member serves, including those that are moving or opening
 * @param longestUnowned how long the oldest of those has been unowned; zero if there is none
 * @param failures how often a shard's work or hook has thrown on this member
 */
public record ShardStatus(
    int members, int owned, int unowned, Duration longestUnowned, long failures) {}
