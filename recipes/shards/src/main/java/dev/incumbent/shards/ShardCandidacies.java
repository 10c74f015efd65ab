package dev.incumbent.shards;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.shards.MemberReport.State;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * A member's part in the shard elections: it campaigns for what is assigned to it, and hands over
 * what is not. The elections alone decide who owns a shard (H-1).
 *
 * <p>Threads: the methods that find or list shards, the closer and the failures by any thread, the
 * rest on the member's loop.
 */
final class ShardCandidacies {
  private static final int MAX_FAILURES = 3;
  private static final long SUCCESS_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long SLOW_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ShardConfig config;
  private final ShardHost host;
  private final AsyncShardWork work;
  private final BooleanSupplier isAdmitted;
  private final IntConsumer keepsFailing;
  private final TreeMap<Integer, Entry> entries = new TreeMap<>();
  private final ShardCloser closer;
  private final RebalanceDelay delay = new RebalanceDelay();

  /** A shard has at most one: an entry is replaced only after its work and hooks have returned. */
  private final Map<Integer, Tenure> started = new ConcurrentHashMap<>();

  /** When each hand-over to a member with {@code onOpen} began, until that shard is served. */
  private final Map<Integer, Long> given = new HashMap<>();

  private final AtomicLong failures = new AtomicLong();
  private volatile Optional<RepeatedError> lastError = Optional.empty();

  private record RepeatedError(String text, long atNanos) {}

  /**
   * One leadership of a shard.
   *
   * @param isOpen false until {@code onOpen} has returned
   * @param sinceNanos when it began, and later when it was opened
   */
  private record Tenure(Shard shard, AtomicBoolean isOpen, AtomicLong sinceNanos) {}

  /**
   * @param isAdmitted whether work may start now; asked on any thread
   * @param keepsFailing called on the loop with a shard whose work has failed repeatedly
   */
  ShardCandidacies(
      ShardConfig config,
      ShardHost host,
      AsyncShardWork work,
      BooleanSupplier isAdmitted,
      IntConsumer keepsFailing) {
    this.config = config;
    this.host = host;
    this.work = work;
    this.isAdmitted = isAdmitted;
    this.keepsFailing = keepsFailing;
    closer = new ShardCloser(config, host, this::countFailure);
  }

  ShardCloser closer() {
    return closer;
  }

  Optional<Shard> find(int shard) {
    Optional<Tenure> tenure = Optional.ofNullable(started.get(shard));
    return tenure.filter(it -> it.isOpen.get()).map(Tenure::shard).filter(Shard::isServing);
  }

  BitSet serving() {
    return select(it -> it.isOpen.get());
  }

  BitSet opening() {
    return select(it -> !it.isOpen.get());
  }

  private BitSet select(Predicate<Tenure> condition) {
    BitSet shards = new BitSet();
    started.values().stream()
        .filter(it -> condition.test(it) && it.shard.isServing())
        .forEach(it -> shards.set(it.shard.number()));
    return shards;
  }

  /** The text is constant, because each change of a published error makes all members read. */
  Optional<String> findSlowOpen() {
    return select(it -> !it.isOpen.get() && host.nanos() - it.sinceNanos.get() > SLOW_NANOS)
        .stream()
        .mapToObj(it -> "onOpen of shard " + it + " has not returned for over a minute.")
        .findFirst();
  }

  long failures() {
    return failures.get();
  }

  /** The error of work that keeps failing, until its retry after the longest backoff is past. */
  Optional<String> findError() {
    return lastError
        .filter(it -> host.nanos() - it.atNanos() < 2 * SUCCESS_NANOS)
        .map(RepeatedError::text);
  }

  void countFailure() {
    failures.incrementAndGet();
  }

  /** Whether all have finished, or were abandoned because their work did not return. */
  boolean areClosed() {
    return entries.values().stream().allMatch(it -> it.closed);
  }

  /** How long this member has been a candidate for the shard; 0 if it is not. */
  long candidateNanos(int shard, long nowNanos) {
    Entry entry = entries.get(shard);
    return entry == null ? 0 : nowNanos - entry.sinceNanos;
  }

  /**
   * Takes the next steps towards the assignment among {@code members}.
   *
   * @param mayCampaign whether it takes on further shards
   * @return whether a shard that is assigned to this member still lacks a campaign
   */
  boolean follow(List<MemberReport> members, MemberReport own, boolean mayCampaign) {
    int[] owners = ShardAssignment.assign(config.count(), members);
    int self = members.indexOf(own);
    long nowNanos = host.nanos();
    delay.holdBack(owners, members, nowNanos);
    release(owners, members, self, nowNanos);
    long young = entries.values().stream().filter(it -> it.isYoung(nowNanos)).count();
    for (int shard = 0; shard < owners.length; shard++) {
      if (owners[shard] == self && !entries.containsKey(shard)) {
        if (!mayCampaign || young++ >= maxYoung()) {
          return true;
        }
        entries.put(shard, new Entry(shard));
      }
    }
    return false;
  }

  private int maxYoung() {
    return host.isStore() ? ShardPace.MAX_YOUNG : Shards.MAX_COUNT;
  }

  /** A move lasts until its shard is served. If no member opens it, that is a drain timeout. */
  private int countMoves(List<MemberReport> members, long nowNanos) {
    BitSet moves = new BitSet();
    entries.forEach((shard, entry) -> moves.set(shard, entry.isMoving(nowNanos)));
    given.forEach((shard, sinceNanos) -> {
      boolean isRecent = nowNanos - sinceNanos < config.drainTimeout().toNanos();
      if (members.stream().anyMatch(it -> it.isOpening(shard))
          || (isRecent && members.stream().noneMatch(it -> it.serves(shard)))) {
        moves.set(shard);
      }
    });
    given.keySet().removeIf(it -> !moves.get(it));
    return moves.cardinality();
  }

  private void release(int[] owners, List<MemberReport> members, int self, long nowNanos) {
    int moves = countMoves(members, nowNanos);
    // For each member, how many lower shards it has yet to get: it campaigns for those first.
    int[] awaited = new int[members.size()];
    for (int shard = 0; shard < owners.length; shard++) {
      int owner = owners[shard];
      boolean isAwaited =
          owner != ShardAssignment.NOBODY && !members.get(owner).shards().get(shard);
      int position = isAwaited ? awaited[owner]++ : 0;
      Entry entry = entries.get(shard);
      if (entry == null || entry.closing) {
        continue;
      }
      if (owner == self) {
        entry.keptNanos = nowNanos;
      } else if (owner == ShardAssignment.NOBODY || !members.get(self).shards().get(shard)) {
        entry.close();
      } else if (moves < config.maxMoves()
          && entry.mayHandOver(position, nowNanos)
          && members.get(owner).state() != State.JOINING) {
        entry.handOver(members.get(owner));
        moves++;
      }
    }
  }

  void close(int shard) {
    Optional.ofNullable(entries.get(shard)).ifPresent(Entry::close);
  }

  /** Gives the running work this cause, instead of that of the close that follows. */
  void signalStop(StopSignal.Cause cause) {
    for (Tenure tenure : started.values()) {
      if (tenure.shard.leadership() instanceof FencedLeadership leadership) {
        leadership.signalStop(cause);
      }
    }
  }

  void closeAll() {
    entries.values().forEach(Entry::close);
    delay.reset();
  }

  /**
   * One candidacy for one shard. {@code Incumbent} restarts it with a backoff if its work fails.
   */
  private final class Entry implements AsyncLeaderTask {
    private final int number;
    private final long sinceNanos = host.nanos();
    private final Candidacy candidacy;
    private volatile boolean elected;

    /** When the shard was last assigned to this member. */
    private long keptNanos = sinceNanos;

    private int failuresInARow;
    private boolean closing;
    private boolean closed;
    private boolean moving;
    private long movingSinceNanos;
    private boolean backsOff;
    private long retryNanos = ShardPace.PAUSE_NANOS;

    Entry(int number) {
      this.number = number;
      candidacy =
          host.campaign(ShardHost.Role.SHARD, config.shardElection(number), Bytes.EMPTY, this);
      host.after(candidacy.finished(), this::finished);
    }

    /** A candidacy that ended by itself is not renewed at full speed. */
    private void finished() {
      moving = false;
      long delayNanos = closing ? 0 : ShardPace.PAUSE_NANOS + ShardPace.denialPauseNanos(candidacy);
      // One that ended by itself has nothing left to close.
      closed |= !closing;
      closing = true;
      host.later(delayNanos, () -> entries.remove(number, this));
    }

    @Override
    public CompletionStage<?> begin(Leadership leadership) {
      // A member that wakes from a pause can be granted a shard before it learns of a new count.
      if (!isAdmitted.getAsBoolean()) {
        return CompletableFuture.completedStage(leadership);
      }
      Shard shard = new Shard(number, leadership);
      AtomicBoolean isOpen = new AtomicBoolean(config.onOpen().isEmpty());
      Tenure tenure = new Tenure(shard, isOpen, new AtomicLong(host.nanos()));
      closer.register(shard, isOpen::get);
      CompletionStage<?> stop = leadership.stopSignal().asStage();
      started.put(number, tenure);
      elected = true;
      host.run(() -> {});
      host.after(stop, () -> {});
      return config
          .onOpen()
          .<CompletionStage<?>>map(it -> shard.begin(it).thenCompose(_ -> serve(tenure)))
          .orElseGet(() -> shard.begin(work))
          .thenCompose(_ -> stop)
          .whenComplete((_, failure) -> {
            started.remove(number, tenure);
            if (failure != null && shard.isServing()) {
              countFailure();
              // However long a failed onOpen took, the shard has not worked.
              long workedNanos = isOpen.get() ? host.nanos() - tenure.sinceNanos.get() : 0;
              host.run(() -> failed(workedNanos, failure));
            }
          });
    }

    /** A shard that was stopped while it opened is only closed. */
    private CompletionStage<?> serve(Tenure it) {
      it.sinceNanos.set(host.nanos());
      it.isOpen.set(true);
      host.run(() -> {});
      return it.shard.begin(it.shard.isServing() ? work : CompletableFuture::completedStage);
    }

    private void failed(long workedNanos, Throwable failure) {
      failuresInARow = workedNanos > SUCCESS_NANOS ? 1 : failuresInARow + 1;
      if (failuresInARow >= MAX_FAILURES) {
        Throwable thrown = Objects.requireNonNullElse(failure.getCause(), failure);
        String text = "Shard " + number + " failed: " + ServiceErrors.describe(thrown);
        lastError = Optional.of(new RepeatedError(text, host.nanos()));
        keepsFailing.accept(number);
      }
    }

    boolean isYoung(long nowNanos) {
      return !elected && nowNanos - sinceNanos < ShardPace.YOUNG_NANOS;
    }

    /** Not before the successor's pace lets it campaign: the attempt would fail and back off. */
    boolean mayHandOver(int position, long nowNanos) {
      return !moving
          && !backsOff
          && nowNanos - keptNanos >= position / maxYoung() * ShardPace.YOUNG_NANOS;
    }

    /** Work that was abandoned no longer holds up other moves. */
    boolean isMoving(long nowNanos) {
      return moving && nowNanos - movingSinceNanos < config.drainTimeout().toNanos();
    }

    /** Fails without stopping the work unless the successor is already waiting. */
    void handOver(MemberReport successor) {
      moving = true;
      movingSinceNanos = host.nanos();
      successor.opening().ifPresent(_ -> given.put(number, movingSinceNanos));
      host.after(
          candidacy.handOver(new CandidateName(successor.member())),
          () -> {
            moving = false;
            backsOff = true;
            host.later(retryNanos, () -> backsOff = false);
            retryNanos = Math.min(2 * retryNanos, MAX_RETRY_NANOS);
          });
    }

    void close() {
      if (!closing) {
        closing = true;
        host.after(host.close(candidacy), () -> closed = true);
      }
    }
  }
}
