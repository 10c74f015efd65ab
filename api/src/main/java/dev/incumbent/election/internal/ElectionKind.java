package dev.incumbent.election.internal;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What an election is used for, as far as its name and its holder's name show. These forms are
 * stored, and replicas of different versions must read them alike:
 *
 * <pre>
 * job/NAME        a job of the job table
 * GROUP/shard/N   a shard
 * GROUP/member/N  the slot of a member of a shard group, or in APPLICATION/queue of a queue's worker
 * any name        a lock, while its holder's name ends in #lock; {@link LockNames} has the rest
 * </pre>
 *
 * <p>Each property examines only what it needs, so a lock call never matches a pattern here.
 *
 * @param isLock false if the holder is not known
 */
public record ElectionKind(String name, boolean isLock) {
  public static final String JOB_PREFIX = "job/";

  private static final String QUEUE = "queue";
  private static final String SHARD = "shard";
  private static final String MEMBER = "member";
  private static final Pattern SHARDED = Pattern.compile("(.+)/(shard|member)/([0-9]+)");
  private static final int MAX_NUMBER_DIGITS = 9;

  /** The parts of the name {@code GROUP/shard/N} or {@code GROUP/member/N}. */
  public record ShardName(String group, boolean isSlot, int number) {}

  public static ElectionKind of(String name) {
    return new ElectionKind(name, false);
  }

  public static ElectionKind of(ElectionName name) {
    return of(name.value());
  }

  public static ElectionKind of(ElectionName name, CandidateName holder) {
    return new ElectionKind(name.value(), isLockHolder(holder));
  }

  /** Whether the candidate is an acquisition of a lock, in whichever election. */
  public static boolean isLockHolder(CandidateName candidate) {
    return candidate.value().endsWith(LockNames.CANDIDATE_SUFFIX);
  }

  /** Returns what the names of a group's shards start with. */
  public static String shardPrefix(String group) {
    return group + "/" + SHARD + "/";
  }

  /** Returns what the names of the slots of a group's members start with. */
  public static String slotPrefix(String group) {
    return group + "/" + MEMBER + "/";
  }

  /**
   * Returns what the names of the slots of an application's queue start with.
   *
   * @param application empty if it has no name
   */
  public static String queueSlotPrefix(String application) {
    String name = application.strip().replaceAll("[^\\p{L}\\p{N}._-]", "_");
    return slotPrefix(name.isEmpty() ? QUEUE : name.replaceFirst("^(.{56}).+", "$1") + "/" + QUEUE);
  }

  /** Whether the name is {@code job/NAME}. The locks and shards of a group "job" are not jobs. */
  public boolean isJob() {
    return name.startsWith(JOB_PREFIX) && name.indexOf('/', JOB_PREFIX.length()) < 0;
  }

  public boolean isShard() {
    return match().filter(it -> it.group(2).equals(SHARD)).isPresent();
  }

  public boolean isSlot() {
    return match().filter(it -> it.group(2).equals(MEMBER)).isPresent();
  }

  /** Whether the name is that of a queue's slot. A shard group could have the same name. */
  public boolean isQueueSlot() {
    return isSlot() && findShardGroup().filter(it -> ("/" + it).endsWith("/" + QUEUE)).isPresent();
  }

  /**
   * Whether a store expects each leadership to last for one call or run. That includes every name
   * below {@code job/}, as in the records that earlier releases write.
   */
  public boolean isBrief() {
    return isLock || name.startsWith(JOB_PREFIX);
  }

  /**
   * Whether the heartbeats of its holder's session may renew the election. Not a slot, because the
   * other members judge it by its age.
   */
  public boolean sharesRenewals() {
    return !isBrief() && !isSlot();
  }

  /**
   * Returns what follows {@code job/}, even if that is no job's name. Issued certificates are
   * matched against it.
   */
  public Optional<String> findBelowJobs() {
    return name.startsWith(JOB_PREFIX)
        ? Optional.of(name.substring(JOB_PREFIX.length()))
        : Optional.empty();
  }

  /** Returns the group of a shard or a slot. */
  public Optional<String> findShardGroup() {
    return match().map(it -> it.group(1));
  }

  /**
   * Also empty if the number is too long for an {@code int}, and so is the id of something else.
   */
  public Optional<ShardName> findShardName() {
    return match()
        .filter(it -> it.group(3).length() <= MAX_NUMBER_DIGITS)
        .map(it ->
            new ShardName(it.group(1), it.group(2).equals(MEMBER), Integer.parseInt(it.group(3))));
  }

  private Optional<Matcher> match() {
    return Optional.of(SHARDED.matcher(name)).filter(Matcher::matches);
  }

  /**
   * Call it where a service starts: work that has no schedule and is no lock. Whatever reads,
   * fences or deletes an election must still accept the name.
   *
   * @throws IllegalArgumentException if the name is a job's, for which monitoring expects no leader
   */
  public void requireServiceName() {
    if (isJob()) {
      throw new IllegalArgumentException(
          "The election name '%s' is reserved for a scheduled job, so a service without a leader would go unreported. Stop all replicas of the service, because two names would have two leaders, and then give it a name that does not start with %s."
              .formatted(name, JOB_PREFIX));
    }
  }
}
