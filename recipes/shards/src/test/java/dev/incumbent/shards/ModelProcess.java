package dev.incumbent.shards;

import static dev.incumbent.shards.VirtualTime.MILLI;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import dev.incumbent.election.StopSignal;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One process with a production {@link ShardMember}: its clock, connection, lease and work. */
final class ModelProcess implements ShardHost {
  private record Observer(Set<String> elections, Runnable changed) {}

  /** A liveness lock that was seen held, as of the last probe for an election. */
  private record SeenLock(long probedNanos, boolean free) {}

  final ShardConfig config;
  final long ttl;
  final ShardMember member;

  /** Present if its configuration has them. */
  final Optional<ModelHooks> hooks;

  final List<String> log = new ArrayList<>();
  final List<Shard> working = new ArrayList<>();
  final List<StopSignal.Cause> stops = new ArrayList<>();
  private final VirtualTime time;
  private final ModelElections elections;
  private final Consumer<Shard> started;
  private final long clockOffset;
  private final double clockRate;
  private final Channel requests = new Channel(false);
  private final Channel replies = new Channel(true);
  private final List<ModelCandidacy> candidacies = new ArrayList<>();
  private final List<Observer> observers = new ArrayList<>();
  private final Map<String, Long> watchedSince = new HashMap<>();
  private final Map<ModelProcess, SeenLock> locks = new HashMap<>();
  private final List<Runnable> unnoticedEnds = new ArrayList<>();
  private Runnable step = () -> {};
  private boolean stepIsDue;
  private boolean stopped;
  private long acknowledgedNanos;
  private long cutNanos;
  private long cutUntilNanos;
  private long pausedUntilNanos;
  private long slowUntilNanos;
  boolean isDead;
  boolean isLeaving;
  boolean workFails;
  long maxReturnNanos = 20 * MILLI;
  int listings;
  int shardCampaigns;
  int readsByName;

  /** When the coordinator received its last renewal. */
  long renewedNanos;

  ModelProcess(
      VirtualTime time,
      ModelElections elections,
      ShardConfig config,
      long ttl,
      Optional<ModelHooks> hooks,
      Consumer<Shard> started) {
    this.time = time;
    this.elections = elections;
    this.config = config;
    this.ttl = ttl;
    this.hooks = hooks;
    this.started = started;
    clockOffset = time.random.nextLong();
    clockRate = 0.995 + time.random.nextDouble() / 100;
    renewedNanos = time.now();
    acknowledgedNanos = nanos();
    elections.connect(this);
    member = new ShardMember(config, this, this::work);
    member.join();
    renew();
    hooks.ifPresent(it -> it.attach(this));
  }

  void crash() {
    cut(Long.MAX_VALUE / 2);
    isDead = true;
  }

  /** Closes its connection. The process keeps running, and is not told. */
  void cut(long nanos) {
    cutNanos = isCut() ? cutNanos : time.now();
    cutUntilNanos = Math.max(cutUntilNanos, time.now() + nanos);
  }

  void pause(long nanos) {
    pausedUntilNanos = Math.max(pausedUntilNanos, time.now() + nanos);
  }

  void slowDown(long nanos) {
    slowUntilNanos = time.now() + nanos;
  }

  void drainAndExit() {
    isLeaving = true;
    // Closing the client waits for its releases.
    var _ = member.close().thenRun(() -> call(() -> true, _ -> crash()));
  }

  ModelElections elections() {
    return elections;
  }

  boolean isCut() {
    return time.now() < cutUntilNanos;
  }

  boolean isActive() {
    return !isCut() && time.now() >= pausedUntilNanos;
  }

  long latency() {
    return time.upTo(time.now() < slowUntilNanos ? ttl / 2 : 5 * MILLI);
  }

  boolean hasLease() {
    return !isDead && nanos() - acknowledgedNanos < ttl * 89 / 100;
  }

  boolean inJeopardy() {
    return nanos() - acknowledgedNanos > ttl * 89 / 200;
  }

  /** An acknowledgement follows all earlier events on the same channel (lease rule 5). */
  private void renew() {
    inProcess(ttl / 5, this::renew);
    long sentNanos = nanos();
    checkDeadlines();
    call(
        () -> {
          unnoticedEnds.forEach(this::receive);
          unnoticedEnds.clear();
          return renewedNanos = time.now();
        },
        _ -> {
          checkDeadlines();
          acknowledgedNanos = sentNanos;
        });
  }

  private void checkDeadlines() {
    candidacies.removeIf(ModelCandidacy::isFinished);
    List.copyOf(candidacies).forEach(ModelCandidacy::checkDeadline);
    watchedSince.keySet().removeIf(it -> !isWatching(it));
  }

  private boolean isWatching(String election) {
    return observers.stream().anyMatch(it -> it.elections().contains(election))
        || candidacies.stream().anyMatch(it -> it.election.name.equals(election));
  }

  long watchedSince(String election) {
    long sinceNanos = watchedSince.getOrDefault(election, time.now());
    return Math.max(sinceNanos, Math.max(cutUntilNanos, pausedUntilNanos));
  }

  boolean probeFindsCrash(ModelProcess holder) {
    locks.values().removeIf(this::isForgotten);
    if (!holder.isCut() || locks.containsKey(holder)) {
      locks.put(holder, new SeenLock(time.now(), holder.isCut()));
    }
    return holder.isCut()
        && time.now() - holder.cutNanos > 120 * MILLI
        && locks.containsKey(holder);
  }

  /** L-1: evidence lasts for 10 s after the lock's last election, and until a call fails. */
  private boolean isForgotten(SeenLock lock) {
    boolean lingers = lock.free() || !elections.forgetsHeldLocks;
    return lock.probedNanos() < cutNanos
        || time.now() - lock.probedNanos() > (lingers ? 10_000 : 100) * MILLI;
  }

  private CompletionStage<?> work(Shard shard) {
    started.accept(shard);
    hooks.ifPresent(it -> it.requireOpen(shard, "the work"));
    if (workFails) {
      throw new IllegalStateException("planted");
    }
    working.add(shard);
    CompletableFuture<Void> returned = new CompletableFuture<>();
    var _ =
        shard
            .stopSignal()
            .asStage()
            .thenAccept(cause -> {
              stops.add(cause);
              inProcess(
                  time.upTo(maxReturnNanos),
                  () -> {
                    working.remove(shard);
                    returned.complete(null);
                  });
            });
    return returned;
  }

  void checkReturned(Leadership released) {
    time.check(
        working.stream().noneMatch(it -> it.leadership().equals(released)),
        "H-1: a shard was released before its work had returned");
    hooks.ifPresent(it -> it.checkClosed(released));
  }

  /** Runs the task unless the process has died by then, and not while it is paused. */
  void inProcess(long nanos, Runnable task) {
    time.later(
        (long) Math.ceil(nanos / clockRate),
        () -> {
          if (time.now() < pausedUntilNanos) {
            inProcess(pausedUntilNanos - time.now() + time.upTo(20 * MILLI), task);
          } else if (!isDead) {
            task.run();
          }
        });
  }

  void send(Runnable request) {
    requests.add(request);
  }

  void receive(Runnable reply) {
    replies.add(reply);
  }

  <T> void call(Supplier<T> request, Consumer<T> reply) {
    send(() -> {
      T result = request.get();
      receive(() -> reply.accept(result));
    });
  }

  /** On a store, a leader may learn of its end only from its next renewal. */
  void notifyOfEnd(Runnable end) {
    if (isStore()) {
      unnoticedEnds.add(end);
    } else {
      receive(end);
    }
  }

  void notifyObservers(String election) {
    if (!isDead) {
      observers.stream()
          .filter(it -> it.elections().contains(election))
          .forEach(it -> receive(it.changed()));
    }
  }

  @Override
  public long nanos() {
    return clockOffset + (long) (time.now() * clockRate);
  }

  @Override
  public void onStep(Runnable value) {
    step = value;
  }

  @Override
  public void later(long nanos, Runnable task) {
    inProcess(
        nanos,
        () -> {
          if (!stopped) {
            task.run();
            wake();
          }
        });
  }

  private void wake() {
    if (!stepIsDue) {
      stepIsDue = true;
      inProcess(
          time.upTo(10 * MILLI),
          () -> {
            stepIsDue = false;
            if (!stopped) {
              step.run();
            }
          });
    }
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public void log(Level level, String message) {
    log.add(message);
  }

  @Override
  public void log(Level level, String message, Throwable failure) {
    log.add(level + " " + message);
  }

  @Override
  public void afterLastCall(Leadership leadership, Supplier<CompletionStage<?>> action) {
    ((ModelCandidacy.Lease) leadership).lastAction = action;
  }

  @Override
  public CompletableFuture<Elections.Page> list(String prefix, String after) {
    listings++;
    if (isCut()) {
      return CompletableFuture.failedFuture(new IllegalStateException("unreachable"));
    }
    CompletableFuture<Elections.Page> page = new CompletableFuture<>();
    call(() -> elections.list(prefix, after), page::complete);
    return page;
  }

  @Override
  public CompletableFuture<List<Elections.Listed>> find(List<String> names) {
    readsByName++;
    if (isCut()) {
      return CompletableFuture.failedFuture(new IllegalStateException("unreachable"));
    }
    CompletableFuture<List<Elections.Listed>> found = new CompletableFuture<>();
    call(() -> elections.find(names), found::complete);
    return found;
  }

  @Override
  public Observation observe(List<String> names, Runnable changed) {
    Observer observer = new Observer(Set.copyOf(names), changed);
    observers.add(observer);
    names.forEach(it -> watchedSince.putIfAbsent(it, time.now()));
    call(() -> true, _ -> changed.run());
    return () -> observers.remove(observer);
  }

  @Override
  public Candidacy campaign(Role role, String election, Bytes metadata, AsyncLeaderTask task) {
    ModelCandidacy candidacy =
        new ModelCandidacy(this, role, elections.election(election), metadata, task);
    candidacies.removeIf(ModelCandidacy::isFinished);
    time.check(
        candidacies.stream().noneMatch(it -> it.role == role && it.election.name.equals(election)),
        "two candidacies in one election");
    candidacies.add(candidacy);
    watchedSince.putIfAbsent(election, time.now());
    if (role == Role.SHARD) {
      shardCampaigns++;
      time.check(!inJeopardy(), "a member with late renewals took on a shard");
      long young =
          candidacies.stream()
              .filter(it -> it.role == role && !it.wasElected)
              .filter(it -> nanos() - it.sinceNanos < 2_000 * MILLI)
              .count();
      time.check(!isStore() || young <= 8, "more than eight young campaigns");
    }
    return candidacy;
  }

  @Override
  public CompletionStage<Void> close(Candidacy candidacy) {
    inProcess(time.upTo(MILLI), candidacy::close);
    return candidacy.finished().thenRun(() -> {});
  }

  @Override
  public boolean isClosed() {
    return false;
  }

  @Override
  public boolean isStore() {
    return elections.kind.isStore();
  }

  @Override
  public boolean hasFastFailover() {
    return elections.kind == ModelElections.Kind.FAST_FAILOVER;
  }

  @Override
  public long minPollNanos() {
    return elections.kind == ModelElections.Kind.BILLED_STORE ? ttl / 5 : 0;
  }

  /** Delivers in order, and retries while the connection is closed. */
  private final class Channel {
    private record Message(long dueNanos, Runnable delivery) {}

    private final Queue<Message> messages = new ArrayDeque<>();
    private final boolean isInbound;

    Channel(boolean isInbound) {
      this.isInbound = isInbound;
    }

    void add(Runnable delivery) {
      messages.add(new Message(time.now() + latency(), delivery));
      if (messages.size() == 1) {
        time.later(0, this::deliver);
      }
    }

    private void deliver() {
      if (isDead) {
        return;
      }
      long blockedNanos = Math.max(cutUntilNanos, isInbound ? pausedUntilNanos : 0);
      long waitNanos = Math.max(blockedNanos, messages.element().dueNanos()) - time.now();
      if (waitNanos > 0) {
        time.later(waitNanos + time.upTo(MILLI), this::deliver);
        return;
      }
      messages.element().delivery().run();
      messages.remove();
      if (!messages.isEmpty()) {
        time.later(0, this::deliver);
      }
    }
  }
}
