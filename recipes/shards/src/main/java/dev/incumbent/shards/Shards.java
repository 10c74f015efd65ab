package dev.incumbent.shards;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Names;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.election.internal.lineage.LeadershipScope;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fencing.Fence;
import dev.incumbent.spi.ThisHost;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.Nullable;

/**
 * Divides work into numbered shards, and gives each to one of the live members.
 *
 * <pre>{@code
 * Shards tenants = Shards.of(incumbent, "tenants").count(64).fencedBy(database.fence())
 *     .start(shard -> { while (!shard.stopSignal().await(SECOND)) relay(shard.number()); });
 * tenants.call(tenants.shardOf(tenantId), () -> book(order));
 * }</pre>
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#H-1">H-1</a> (each shard is an election with
 * its own token), H-2 (balanced, with the fewest moves), H-3 (one shard count at a time), H-4 (an
 * unowned shard is reported and reassigned), H-5 (a transaction belongs to one shard), H-6 (work
 * and calls run between {@link Builder#onOpen} and {@link Builder#onClose}). NOT guaranteed:
 * anything about writes that bypass the fence, or that a shard has an owner at every moment.
 *
 * <p>Each member holds an election {@code NAME/member/N}, and publishes its address and shards
 * there. From these, all members compute the same assignment: balanced within one shard, with the
 * fewest moves. Only the assigned member campaigns for {@code NAME/shard/N}. Members whose views
 * differ can delay a move, but only the election grants a shard.
 *
 * <p>Threads: safe for use by any thread. Close it before its {@link Incumbent}.
 */
public final class Shards implements AutoCloseable {
  /** The largest shard count. */
  public static final int MAX_COUNT = 16_384;

  private static final long COUNT_CHECK_SECONDS = 5;
  private static final Duration FIRST_OWNER_WAIT = Duration.ofSeconds(10);

  private final ShardConfig config;
  private final LiveShardHost host;
  private final ShardMember member;
  private volatile BooleanSupplier onDemand = () -> false;

  private Shards(Builder builder, AsyncShardWork work) {
    config = builder.config();
    host = new LiveShardHost(builder.incumbent, config, builder.fencedOptions());
    member = new ShardMember(config, host, work);
    Observation reporting =
        CoordinatorWiring.of(builder.incumbent.coordinator()).reportProblems(this::problems);
    var _ = member.stopped().thenRun(reporting::close);
  }

  private List<WorkProblem> problems() {
    return Stream.of(
            member.candidacies().findSlowOpen().stream()
                .map(it -> new WorkProblem(WorkProblem.Kind.SLOW, name(), it)),
            member.candidacies().findError().stream()
                .map(it -> new WorkProblem(WorkProblem.Kind.FAILING, name(), it)),
            member
                .obstacles()
                .map(it -> new WorkProblem(WorkProblem.Kind.CANNOT_START, name(), it)))
        .flatMap(Function.identity())
        .toList();
  }

  /**
   * Starts configuring this process's member of a group. The group's elections are named {@code
   * NAME/shard/N} and {@code NAME/member/N}.
   *
   * @param name 1 to 200 bytes, the same on all members
   */
  public static Builder of(Incumbent incumbent, String name) {
    return new Builder(incumbent, name);
  }

  /** The name of the group. */
  public String name() {
    return config.group();
  }

  /** The number of shards. */
  public int count() {
    return config.count();
  }

  /**
   * The shard of a numeric key: the key modulo the count, never negative. It will not change.
   *
   * <p>A member tends to own consecutive shards, so a few consecutive ids, such as 1 to 20 with 64
   * shards, can all land on one member. Hash those as text: {@code shardOf(Long.toString(id))}.
   */
  public int shardOf(long key) {
    return Math.floorMod(key, config.count());
  }

  /** The shard of a key: the CRC-32 of its UTF-8 bytes modulo the count. It will not change. */
  public int shardOf(String key) {
    CRC32 hash = new CRC32();
    hash.update(Objects.requireNonNull(key, "key").getBytes(StandardCharsets.UTF_8));
    return shardOf(hash.getValue());
  }

  /** The shard of the key's text. */
  public int shardOf(UUID key) {
    return shardOf(Objects.requireNonNull(key, "key").toString());
  }

  /**
   * Runs {@code work} on the calling thread under the shard's leadership, so that its writes are
   * fenced. A hand-over waits until it has returned. Begin and commit transactions inside it.
   *
   * <p>If you run your own loop through this method, report its failures with {@link #countFailure}
   * and {@link #giveUp}.
   *
   * @throws NotOwnerException if this member does not own the shard, or is opening or closing it;
   *     the work did not start
   * @throws RejectedException if the thread is in a transaction that was opened outside this
   *     shard's leadership; the work did not start
   * @throws IllegalArgumentException if there is no such shard
   * @throws Exception whatever the work throws
   */
  public <T extends @Nullable Object> T call(int shard, Callable<T> work) throws Exception {
    requireShard(shard);
    Objects.requireNonNull(work, "work");
    String election = config.shardElection(shard);
    Optional<Leadership> current =
        LeadershipFrame.findBeyondLocks()
            .filter(it -> it.election().value().equals(election))
            .filter(it -> it.candidate().value().equals(config.member()));
    if (current.isEmpty()) {
      requireNoTransaction(shard);
      if (onDemand.getAsBoolean()) {
        // Had this member joined earlier, it might own the shard by now.
        var _ = member.awaitOwner(shard, _ -> true, FIRST_OWNER_WAIT);
      }
    }
    Leadership leadership =
        current
            .or(() -> member.candidacies().find(shard).map(Shard::leadership))
            .orElseThrow(() -> notOwner(shard));
    AtomicBoolean begun = new AtomicBoolean();
    LeadershipFrame caller = LeadershipFrame.innermost();
    try {
      return leadership.call(() -> {
        begun.set(true);
        return LeadershipScope.keepingLock(current.isPresent() ? caller : null, work::call);
      });
    } catch (LeadershipLostException e) {
      if (begun.get()) {
        throw e;
      }
    }
    // Work that has begun for this shard may finish while a hand-over waits for it.
    if (current.isEmpty() || leadership.remaining().isZero()) {
      throw notOwner(shard);
    }
    return member.candidacies().closer().callLate(leadership.grant(), work, () -> notOwner(shard));
  }

  private void requireNoTransaction(int shard) {
    if (config.inTransaction().getAsBoolean() || host.isInTransaction()) {
      throw new RejectedException(
          Failure.of(
              FailureCode.REJECTED,
              ("Shard %s of '%s' was called inside a transaction that was opened outside its"
                      + " leadership. Begin and commit the transaction inside call().")
                  .formatted(shard, name())));
    }
  }

  private NotOwnerException notOwner(int shard) {
    return new NotOwnerException(name(), shard, member.otherOwners(shard).findFirst());
  }

  /**
   * The shard's owner, for routing; empty while it has none. Never blocks. The answer can be out of
   * date, in which case that member's {@link #call} throws {@link NotOwnerException}.
   *
   * <p>A member is not the owner before its {@link Builder#onOpen} has returned. One that already
   * had this member's address when this one started can be its dead predecessor, and is not offered
   * until it has shown that it is alive, usually within half a TTL.
   *
   * @throws IllegalArgumentException if there is no such shard
   */
  public Optional<ShardOwner> ownerOf(int shard) {
    requireShard(shard);
    return member.findOwner(shard, _ -> true);
  }

  /**
   * Like {@link #ownerOf}, but waits until the shard has an owner, which can be this member. It
   * sends nothing to the coordinator.
   *
   * @param timeout zero or less does not wait
   * @return empty at the timeout, or as soon as this is closed
   * @throws IllegalArgumentException if there is no such shard
   */
  public Optional<ShardOwner> awaitOwner(int shard, Duration timeout) throws InterruptedException {
    requireShard(shard);
    var _ = onDemand.getAsBoolean();
    return member.awaitOwner(shard, _ -> true, timeout);
  }

  /**
   * Like {@link #awaitOwner(int, Duration)}, for a retry: waits for another owner than the one that
   * has refused a request or did not answer. That one is never returned, even if it owns the shard
   * again, so after a timeout try {@link #ownerOf}.
   */
  public Optional<ShardOwner> awaitOwner(int shard, ShardOwner refused, Duration timeout)
      throws InterruptedException {
    requireShard(shard);
    var _ = onDemand.getAsBoolean();
    return member.awaitOwner(shard, Predicate.not(refused::equals), timeout);
  }

  /** The shards that this member serves at present, in order. Act on them through {@link #call}. */
  public List<Integer> owned() {
    return member.candidacies().serving().stream().boxed().toList();
  }

  /**
   * Adds one to {@link ShardStatus#failures}, for background work that runs in {@link #call}.
   * Failures of the work passed to {@link Builder#start(ShardWork)} are counted without this.
   */
  public void countFailure() {
    member.candidacies().countFailure();
  }

  /**
   * Reports that this member keeps failing to do a shard's work in {@link #call}. It releases the
   * shard if a healthy member can take it, and gets no new shards for 10 s, or for 1 to 16 min if
   * it failed within the last 16 min. Never blocks, and does nothing if this member does not own
   * the shard.
   *
   * @throws IllegalArgumentException if there is no such shard
   */
  public void giveUp(int shard) {
    requireShard(shard);
    member.giveUp(shard);
  }

  /**
   * Shows in the exporter and the dashboard that this member's work in {@link #call} is failing.
   * Each change makes all members read the group. Never blocks.
   *
   * @param error empty when the work succeeds again
   */
  public void publishError(Optional<String> error) {
    member.publishError(Objects.requireNonNull(error, "error"));
  }

  /**
   * While suspended, this member gives up its shards and takes none, even if no other member can.
   * This is independent of {@link #drain} and {@link #join}. Never blocks.
   */
  public void setSuspended(boolean suspended) {
    member.setSuspended(suspended);
  }

  /** What this member knows of the group, at most about a second old. Never blocks. */
  public ShardStatus status() {
    return member.status();
  }

  /**
   * Becomes a member after {@link Builder#build} or {@link #drain}. Shards arrive in the
   * background. It first compares the shard count with the live members', for at most 5 s. If the
   * coordinator does not answer, that check is made later and a conflict is logged.
   *
   * <p>On a store, a replacement that joins shortly before a dead member's leases end slows the
   * repair: it waits another TTL, and then takes four shards a second. Fast failover avoids that.
   *
   * @throws RejectedException if a live member has another count than this one or {@link
   *     Builder#previousCount}
   * @throws IllegalArgumentException if {@link Builder#options} are invalid, or survive outages
   * @throws IllegalStateException if this is closed
   */
  public void join() {
    if (member.isStopped()) {
      throw new IllegalStateException("Shards '" + name() + "' are closed. Create new ones.");
    }
    host.applyOptions();
    try {
      requireSameCount(
          ShardRoster.read(config, host, false).get(COUNT_CHECK_SECONDS, TimeUnit.SECONDS));
    } catch (ExecutionException | TimeoutException e) {
      ShardLoop.LOG.log(Level.DEBUG, "The shard count is checked when the coordinator answers", e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    member.join();
    ShardLoop.LOG.log(
        Level.INFO,
        "Joining shard group '%s' as %s. Its shard count is %s."
            .formatted(name(), config.member(), count()));
  }

  /**
   * Lets a framework that postpones {@link #join} learn that a caller needs a shard.
   *
   * @param joins runs before each {@link #call} and {@link #awaitOwner}, and returns whether it has
   *     just joined
   */
  @ApiStatus.Internal
  public void onDemand(BooleanSupplier joins) {
    onDemand = joins;
  }

  private void requireSameCount(ShardRoster roster) {
    for (ShardRoster.Slot slot : roster.conflicts(config)) {
      MemberReport other = slot.report().orElseThrow();
      if (!slot.isSuspect() && !config.expects(other)) {
        throw new RejectedException(
            Failure.of(
                FailureCode.REJECTED,
                config.countConflict(other)
                    + " Use the same count. To change it, stop all members first, or set the"
                    + " previous count to "
                    + other.count()
                    + "."));
      }
    }
  }

  /**
   * Hands all shards over to the other members and leaves the group. {@link #ownerOf} keeps
   * working. Shards that remain after the drain timeout, or without another member, are released.
   *
   * @return completes when this member has left, on a thread that must not be blocked
   */
  public CompletionStage<Void> drain() {
    return member.drain().minimalCompletionStage();
  }

  /**
   * Drains and stops. Waits for about twice the drain timeout at most, and not at all if it is
   * called under one of the shards. Idempotent.
   */
  @Override
  public void close() {
    CompletableFuture<Void> closed = member.close();
    String prefix = config.shardPrefix();
    if (LeadershipFrame.all()
        .noneMatch(it -> it.leadership().election().value().startsWith(prefix))) {
      closed.join();
    }
  }

  private void requireShard(int shard) {
    requireRange("Shard", shard, 0, config.count() - 1);
  }

  private static int requireRange(String what, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s %s is out of range. Use %s to %s.".formatted(what, value, min, max));
    }
    return (int) value;
  }

  /** Configures a member. Not for use by several threads. */
  public static final class Builder {
    private static final int MAX_NAME_BYTES = 200;

    private final Incumbent incumbent;
    private final String name;
    private int count;
    private OptionalInt previousCount = OptionalInt.empty();
    private String member = ThisHost.process();
    private String address = "";
    private LeadOptions options = LeadOptions.defaults();
    private List<Fence> fences = List.of();
    private OptionalInt maxMoves = OptionalInt.empty();
    private Duration initialDelay = Duration.ofSeconds(1);
    private Duration drainTimeout = Duration.ofSeconds(20);
    private Duration rebalanceDelay = Duration.ZERO;
    private Optional<AsyncShardWork> onOpen = Optional.empty();
    private Optional<AsyncShardWork> onClose = Optional.empty();
    private BooleanSupplier inTransaction = () -> false;

    private Builder(Incumbent incumbent, String name) {
      this.incumbent = Objects.requireNonNull(incumbent, "incumbent");
      this.name = new ElectionName(requireName("shard group name", name)).composed().value();
    }

    private static String requireName(String what, String value) {
      int bytes = Names.require(what, value).getBytes(StandardCharsets.UTF_8).length;
      requireRange("The " + what + "'s length in bytes", bytes, 1, MAX_NAME_BYTES);
      return value;
    }

    /** Sets the number of shards, 1 to {@value #MAX_COUNT}. Required, and the same everywhere. */
    public Builder count(int value) {
      count = requireRange("Shard count", value, 1, MAX_COUNT);
      return this;
    }

    /**
     * Allows a rolling change of the count. Instead of being rejected, this member waits, owning
     * nothing, until all members with the previous count have left.
     *
     * <p>A router, or a member that notices another count only after its start, logs that and
     * reports {@code cannot-start}.
     *
     * <p>If the old members drain, the new ones start immediately. If one crashes, loses its
     * connection or is revoked, they wait until its shards have ended and then for one more of its
     * TTLs, because it may still be working. On a store that takes about three TTLs in total. For
     * an hour afterwards, the first member after a full restart also waits one TTL.
     */
    public Builder previousCount(int value) {
      previousCount = OptionalInt.of(requireRange("Previous shard count", value, 1, MAX_COUNT));
      return this;
    }

    /**
     * Registers the fences through which every write of a shard goes. Each must keep a token per
     * election, as {@code FencedDataSource.fence()} does.
     */
    public Builder fencedBy(Fence... value) {
      fences = List.of(value);
      return this;
    }

    /** Sets what other members' {@link #ownerOf} returns for routing, such as a base URL. */
    public Builder address(String value) {
      address = Names.require("address", value);
      return this;
    }

    /** Names this member; {@code HOST/PROCESS} by default. A random suffix makes it unique. */
    public Builder member(String value) {
      member = requireName("member name", value);
      return this;
    }

    /**
     * Sets how many shards this member hands over at a time, 1 to 1,000. Default: 1 % of the count,
     * and at least 4. A move lasts until the next owner's {@link #onOpen} has returned.
     */
    public Builder maxMoves(int value) {
      maxMoves = OptionalInt.of(requireRange("Maximum moves", value, 1, 1_000));
      return this;
    }

    /**
     * Sets how long the first members of a group wait for another to arrive before they divide the
     * shards. A member that joins a running group does not wait. 0 to 1 min. Default: 1 s.
     */
    public Builder initialDelay(Duration value) {
      requireRange("Initial delay in milliseconds", value.toMillis(), 0, 60_000);
      initialDelay = value;
      return this;
    }

    /**
     * Sets how long this member must have seen another before it hands shards to it for balance
     * (H-2). Choose more than the time for which a deployment runs an old and a new replica
     * together, so that each shard moves about once.
     *
     * <p>The shards of a draining, failing or dead member do not wait. The delay also applies when
     * you add a replica, and after a member was cut off. 0 to 1 day. Default: none.
     *
     * <p>The current owners apply the delay, so a new value helps from the next deployment.
     */
    public Builder rebalanceDelay(Duration value) {
      requireRange("Rebalance delay in seconds", value.toSeconds(), 0, TimeUnit.DAYS.toSeconds(1));
      rebalanceDelay = value;
      return this;
    }

    /**
     * Sets the hook that loads a shard's state (H-6). It runs after the fences are claimed, and
     * before the work or any {@link Shards#call}. Until it returns, the shard is not served or
     * routed to, and counts as unowned in {@link ShardStatus}. After a minute, it is also reported
     * as {@code slow}. It has no time limit, so give its requests timeouts.
     *
     * <p>If it throws, that counts as a failure of the {@link ShardWork}, and {@link #onClose} does
     * not run. If the stop signal is set meanwhile, it has the drain timeout to return, and only
     * {@code onClose} follows.
     */
    public Builder onOpen(ShardHook value) {
      onOpen = Optional.of(blocking(Objects.requireNonNull(value, "onOpen")::run));
      return this;
    }

    /**
     * Sets the hook that drops a shard's state (H-6). It runs once for each {@link #onOpen} that
     * returned, or without that hook for each start of the work: after the stop signal, the work's
     * stage, and the last call. This member does not open the shard again before it has returned.
     *
     * <p>The release waits for it within the drain timeout, which it shares with the work and the
     * calls. Failed work gets a stop signal too. If the hook throws under a valid lease, that is
     * logged as an error and counted in {@link ShardStatus#failures}, and the shard is released.
     *
     * <p>After a lost lease or an abandonment it runs late, when another member may own the shard,
     * and must only drop the state. So check {@link Leadership#remaining}, store through a fence as
     * {@code WriterIdentity.of(leadership)}, and drop the state in {@code finally}. It does not run
     * if the process dies, so store each update before you acknowledge it.
     */
    public Builder onClose(ShardHook value) {
      onClose = Optional.of(blocking(Objects.requireNonNull(value, "onClose")::run));
      return this;
    }

    /**
     * Sets how long a shard's work, calls and hooks may take to return after its stop signal, and
     * how long {@link #drain} hands over gradually. Work that takes longer is abandoned, and its
     * shard moves when the lease has expired. 1 s to 1 day. Default: 20 s.
     */
    public Builder drainTimeout(Duration value) {
      requireRange("Drain timeout in seconds", value.toSeconds(), 1, TimeUnit.DAYS.toSeconds(1));
      drainTimeout = value;
      return this;
    }

    /**
     * Sets other options of the shards' campaigns, such as fencing actions. A health check runs
     * once a period for the whole member, which resigns its shards when it is unhealthy. The
     * candidate name and {@link CampaignConfig#drainBound} are replaced.
     *
     * <p>An unhealthy member reports {@code cannot-start} until it rejoins.
     */
    public Builder options(LeadOptions value) {
      if (value.period().isPresent()) {
        throw new IllegalArgumentException(
            "Shards cannot use LeadOptions.every(). Start with LeadOptions.defaults().");
      }
      options = value;
      return this;
    }

    /**
     * Lets {@link #call} detect the transactions of a framework. Those on a connection of a {@code
     * FencedDataSource} are detected without it.
     *
     * @param value whether the calling thread is in a transaction
     */
    public Builder transactionCheck(BooleanSupplier value) {
      inTransaction = Objects.requireNonNull(value, "transaction check");
      return this;
    }

    /**
     * Joins the group, and runs {@code work} for each shard that this member gets.
     *
     * @throws RejectedException see {@link Shards#join}
     */
    public Shards start(ShardWork work) {
      return startAsync(blocking(Objects.requireNonNull(work, "work")));
    }

    private static AsyncShardWork blocking(ShardWork work) {
      return shard -> {
        work.run(shard);
        return CompletableFuture.completedStage(shard);
      };
    }

    /** Like {@link #start(ShardWork)}, with no work of its own: for {@link Shards#call} only. */
    public Shards start() {
      return startAsync(CompletableFuture::completedStage);
    }

    /** Like {@link #start(ShardWork)}, without a thread per shard. */
    public Shards startAsync(AsyncShardWork work) {
      Shards shards = new Shards(this, Objects.requireNonNull(work, "work"));
      try {
        shards.join();
      } catch (RuntimeException e) {
        shards.close();
        throw e;
      }
      return shards;
    }

    /** Observes the group without owning shards until {@link Shards#join}: for a router. */
    public Shards build() {
      return new Shards(this, CompletableFuture::completedStage);
    }

    private LeadOptions fencedOptions() {
      return fences.isEmpty() ? options : options.fencedBy(fences.toArray(Fence[]::new));
    }

    private ShardConfig config() {
      if (count == 0) {
        throw new IllegalStateException("Shards '" + name + "' have no count. Call count().");
      }
      String unique =
          ShardConfig.memberName(member, (int) UUID.randomUUID().getLeastSignificantBits(), count);
      return new ShardConfig(
          name,
          count,
          previousCount,
          unique,
          address,
          maxMoves.orElse(Math.max(4, count / 100)),
          initialDelay,
          drainTimeout,
          rebalanceDelay,
          onOpen,
          onClose,
          inTransaction);
    }
  }
}
