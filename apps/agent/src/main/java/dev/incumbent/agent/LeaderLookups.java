package dev.incumbent.agent;

import com.google.gson.JsonObject;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Observation;
import dev.incumbent.output.CandidateJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;

/**
 * Answers who leads an election, and waits for that to change. All requests for one election share
 * one observation, which is closed when it has not been used for a heartbeat timeout.
 *
 * <p>Thread-safe.
 */
final class LeaderLookups {
  static final int MAX_REQUESTS = 1_000;

  /** Each observation has a thread. */
  private static final int MAX_WATCHED = 256;

  private final AgentContext agent;
  private final Semaphore requests = new Semaphore(MAX_REQUESTS);
  private final Map<ElectionName, LeaderPolls> watches = new HashMap<>();

  LeaderLookups(AgentContext agent) {
    this.agent = agent;
  }

  /**
   * @param known if present, waits while the leader has this token; 0 stands for no leader
   */
  CompletionStage<JsonObject> find(ElectionName election, Optional<Long> known, long waitNanos) {
    if (!requests.tryAcquire()) {
      throw ApiException.tooMany("requests are waiting for elections", MAX_REQUESTS);
    }
    long endNanos = System.nanoTime() + waitNanos;
    return CompletableFuture.completedFuture(known)
        .thenCompose(it -> it.isEmpty() ? read(election) : await(election, it.get(), endNanos))
        .whenComplete((_, _) -> requests.release())
        .thenApplyAsync(leader -> reply(election, leader), agent.replies());
  }

  private static JsonObject reply(ElectionName election, Optional<ElectionView.Holder> leader) {
    JsonObject reply = new JsonObject();
    reply.addProperty("election", election.value());
    reply.add("leader", leader.map(CandidateJson::leader).orElse(null));
    return reply;
  }

  private CompletableFuture<Optional<ElectionView.Holder>> read(ElectionName election) {
    return agent
        .coordinator()
        .elections()
        .find(election, Freshness.LINEARIZABLE)
        .thenApply(read -> read.value().flatMap(it -> it.view().holder()));
  }

  private CompletableFuture<Optional<ElectionView.Holder>> await(
      ElectionName election, long known, long endNanos) {
    // Registered before the read, so that no change falls between the two.
    CompletableFuture<Boolean> changed = watch(election, endNanos - System.nanoTime());
    return read(election)
        .thenComposeAsync(
            leader -> {
              CompletableFuture<Optional<ElectionView.Holder>> same =
                  CompletableFuture.completedFuture(leader);
              return leader.map(it -> it.token().value()).orElse(0L) != known
                  ? same
                  : changed.thenComposeAsync(
                      it -> it ? await(election, known, endNanos) : same, agent.replies());
            },
            agent.replies())
        .whenComplete((_, _) -> changed.complete(false));
  }

  private synchronized CompletableFuture<Boolean> watch(ElectionName election, long nanos) {
    if (watches.size() >= MAX_WATCHED && !watches.containsKey(election)) {
      throw ApiException.tooMany("elections are being watched", MAX_WATCHED);
    }
    LeaderPolls watch = watches.computeIfAbsent(election, it -> new LeaderPolls(agent, it));
    watch.usedNanos = System.nanoTime();
    return watch.polls.await(nanos);
  }

  synchronized void sweep() {
    watches.values().removeIf(it -> it.closeIfIdle(agent.timeoutNanos()));
  }

  int waiting() {
    return MAX_REQUESTS - requests.availablePermits();
  }

  private static final class LeaderPolls implements ElectionObserver {
    private final LongPolls polls;
    private final Observation observation;
    private long usedNanos;

    LeaderPolls(AgentContext agent, ElectionName election) {
      polls = new LongPolls(agent.timer());
      observation = agent.coordinator().elections().observe(List.of(election), this);
    }

    boolean closeIfIdle(long idleNanos) {
      if (polls.size() > 0) {
        usedNanos = System.nanoTime();
      }
      boolean isIdle = System.nanoTime() - usedNanos > idleNanos;
      if (isIdle) {
        observation.close();
      }
      return isIdle;
    }

    @Override
    public void resync(ElectionEvent.Position at, List<ElectionView> views) {
      polls.wake();
    }

    @Override
    public void event(ElectionEvent event) {
      if (event.kind() == ElectionEvent.Kind.GRANTED || event.kind() == ElectionEvent.Kind.ENDED) {
        polls.wake();
      }
    }

    /** The next read then fails, instead of the wait ending with an outdated leader. */
    @Override
    public void connected(boolean connected) {
      polls.wake();
    }
  }
}
