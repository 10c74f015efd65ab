package dev.incumbent.agent;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import dev.incumbent.agent.RemoteCandidacy.State;
import dev.incumbent.agent.RemoteCandidacy.WorkResult;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.internal.SqlFence;
import dev.incumbent.output.Output;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Connects an application's calls, long polls and replies to its {@link RemoteCandidacy}. A
 * subclass supplies the leaderships.
 *
 * <p>Thread-safe: its monitor guards {@link #remote} and the subclass's state. No method blocks.
 */
abstract sealed class AgentCandidacy permits ServiceCandidacy, JobWorker {
  private static final Gson GSON = new Gson();
  private static final int MAX_POLLS = 4;
  private static final int LOOKUPS_PER_TIMEOUT = 4;
  private static final String SLOW =
      "the agent's coordinator is slow or unavailable (%s). Check it, and the load on the agent's host";

  final AgentContext agent;
  final RemoteCandidacy remote;
  final CandidateName candidate;
  private final String id = UUID.randomUUID().toString();
  private final CampaignRequest request;
  private final LongPolls polls;
  private State state = State.STANDBY;
  private JsonObject sql = new JsonObject();
  private long lookedUpNanos = System.nanoTime();
  private boolean isRevoking;

  /** When the latest reply was built, or when its long poll was to end if that is earlier. */
  private long replyDueNanos = System.nanoTime();

  /** Why the work makes no progress, by the latest poll. Volatile, to be read under any lock. */
  private volatile Optional<String> stall = Optional.empty();

  /** For the application's log, while there is no other problem. A job's attempt clears it. */
  volatile Optional<String> warning = Optional.empty();

  AgentCandidacy(AgentContext agent, CampaignRequest request) {
    this.agent = agent;
    this.request = request;
    candidate = request.newCandidate();
    BooleanSupplier isOverloaded =
        request.job().isPresent() ? agent.overload()::isActive : () -> false;
    remote = new RemoteCandidacy(System::nanoTime, agent.timeoutNanos(), isOverloaded);
    polls = new LongPolls(agent.timer());
  }

  /** Starts to compete for leaderships. */
  abstract void start();

  /** Called once, when the candidacy has ended. */
  abstract void lost();

  /** What keeps this candidacy from leading, other than the coordinator. */
  abstract Optional<String> findOwnProblem();

  /** Called when the reported stall has started, changed or ended. */
  void stallChanged(Optional<String> cause) {}

  /** The job's attempt under the current leadership. */
  JsonElement run() {
    return JsonNull.INSTANCE;
  }

  String id() {
    return id;
  }

  CampaignRequest request() {
    return request;
  }

  /** Takes a leadership, which must be kept until the result completes. */
  synchronized CompletableFuture<WorkResult> take(Leadership leadership) {
    CompletableFuture<WorkResult> work = remote.granted(leadership);
    sql = new JsonObject();
    agent.grants().increment();
    var _ = leadership.stopSignal().asStage().thenRun(this::refresh);
    return work;
  }

  /** See {@link RemoteCandidacy#announce}. */
  synchronized CompletableFuture<Boolean> announce() {
    CompletableFuture<Boolean> fetched = remote.announce();
    var _ =
        agent.timer().schedule(this::refresh, RemoteCandidacy.FETCH_NANOS, TimeUnit.NANOSECONDS);
    return fetched;
  }

  /** Adds a fence's SQL, if it has any, to the replies that carry this leadership. */
  synchronized void addSql(
      String name, Fence fence, Leadership leadership, List<String> completion) {
    if (fence instanceof SqlFence database) {
      database
          .findCheck(leadership, Duration.ofNanos(remote.timeoutNanos()))
          .ifPresent(it -> sql.add(name, json(it, completion)));
      agent.idleLimits().checkOnce(name, database, agent.workers());
    }
  }

  private static JsonObject json(SqlFence.Check check, List<String> completion) {
    JsonObject json = new JsonObject();
    json.addProperty("dialect", check.dialect());
    json.add("fence", GSON.toJsonTree(check.statements()));
    json.add("complete", GSON.toJsonTree(completion));
    json.add("abort", GSON.toJsonTree(check.abort()));
    json.add("abortPrepared", GSON.toJsonTree(check.abortPrepared()));
    return json;
  }

  /** Acts on a change of state, and returns the state. */
  synchronized State refresh() {
    State before = state;
    state = remote.state();
    if (state == before) {
      return state;
    }
    polls.wake();
    reportStall(stall); // It ends with the work.
    if (state == State.LOST) {
      if (remote.findAbandoned().isPresent()) {
        agent.losses().increment();
      }
      lost();
    }
    if (state != State.ELECTED) {
      agent.output().note(describe());
    }
    return state;
  }

  private String describe() {
    return "'%s' in '%s': %s%s%s"
        .formatted(
            candidate,
            request.election(),
            Output.word(state),
            remote.findReason().map(it -> " (" + Output.word(it) + ")").orElse(""),
            findOwnProblem().map(it -> ": " + it).orElse(""));
  }

  /** Notes what a poll says about the running work. */
  synchronized void reportStall(Optional<String> cause) {
    Optional<String> before = stall;
    stall = cause.filter(_ -> state == State.LEADING || state == State.STOPPING);
    if (!stall.equals(before)) {
      stallChanged(stall);
    }
  }

  Optional<WorkProblem> findStall() {
    return stall.map(it -> new WorkProblem(WorkProblem.Kind.SLOW, request.election().value(), it));
  }

  /** Applies a decision that is not the application's. */
  synchronized void update(Consumer<RemoteCandidacy> change) {
    change.accept(remote);
    refresh();
  }

  /** Applies a call of the application, and returns its reply. */
  synchronized JsonObject call(Consumer<RemoteCandidacy> change) {
    long arrivalNanos = remote.heartbeat();
    replyDueNanos = arrivalNanos;
    change.accept(remote);
    return reply(arrivalNanos);
  }

  /** Replies once the state differs from {@code known}, or the wait is over. */
  synchronized CompletionStage<JsonObject> poll(Optional<State> known, long waitNanos) {
    agent.overload().polled(System.nanoTime() - replyDueNanos);
    long arrivalNanos = remote.heartbeat();
    long limitNanos = Math.min(waitNanos, remote.maxWaitNanos());
    replyDueNanos = arrivalNanos + limitNanos;
    if (!known.equals(Optional.of(refresh()))) {
      return CompletableFuture.completedStage(reply(arrivalNanos));
    }
    if (polls.size() >= MAX_POLLS) {
      throw ApiException.tooMany("requests are waiting for this candidacy", MAX_POLLS);
    }
    return polls.await(limitNanos).thenApplyAsync(_ -> reply(arrivalNanos), agent.replies());
  }

  private synchronized JsonObject reply(long arrivalNanos) {
    replyDueNanos += Math.min(0, System.nanoTime() - replyDueNanos);
    RemoteCandidacy.Status status = remote.report(arrivalNanos);
    refresh();
    JsonObject reply = new JsonObject();
    reply.addProperty("id", id);
    reply.addProperty("election", request.election().value());
    reply.addProperty("candidate", candidate.value());
    reply.addProperty("state", Output.word(status.state()));
    reply.addProperty("reason", status.reason().map(Output::word).orElse(null));
    reply.addProperty("token", status.leadership().map(it -> it.token().value()).orElse(null));
    reply.addProperty("grant", status.leadership().map(it -> it.grant().toString()).orElse(null));
    reply.addProperty("validMillis", TimeUnit.NANOSECONDS.toMillis(status.validNanos()));
    reply.addProperty("maxWallGainMillis", agent.maxWallGainMillis());
    reply.addProperty("problem", findProblem().map(agent.output()::redact).orElse(null));
    boolean isWorking = status.state() == State.LEADING || status.state() == State.STOPPING;
    reply.add("sql", isWorking ? sql : new JsonObject());
    reply.add("run", isWorking ? run() : JsonNull.INSTANCE);
    return reply;
  }

  /** While the coordinator is available, its health names a candidate that cannot be promoted. */
  private Optional<String> findProblem() {
    CoordinatorHealth health = agent.coordinator().health();
    boolean isAffected =
        state == State.STANDBY || health.state() != CoordinatorHealth.State.AVAILABLE;
    boolean isSlow =
        health.state() == CoordinatorHealth.State.DEGRADED
            && health.problem() != CoordinatorHealth.Problem.DENIED;
    // Each failed claim has a new token, and the libraries log each new text.
    String why = (isSlow ? SLOW : "%s").formatted(health.why().replaceAll(", token \\d+", ""));
    return findOwnProblem()
        .or(() -> Optional.of(why).filter(it -> isAffected && !it.isEmpty()))
        .or(() -> warning);
  }

  /**
   * Checks the timeouts, and returns whether the candidacy can be forgotten. The client keeps an
   * abandoned leadership until its work returns, which a dead application never reports. Once the
   * coordinator has ended it, a release has no effect there, and only frees that memory.
   */
  synchronized boolean sweep() {
    refresh();
    remote.findAbandoned().ifPresent(this::settle);
    return remote.isForgotten();
  }

  private void settle(Leadership abandoned) {
    Elections elections = agent.coordinator().elections();
    long token = abandoned.token().value();
    Runnable forget = () -> update(it -> it.confirm(token, WorkResult.NONE));
    if (request.allEffectsFenced()
        && !isRevoking
        && remote.silenceNanos() >= agent.ttlNanos(remote.timeoutNanos())) {
      // Under ON_SUSPICION this ends it immediately. If it fails, the lease still runs out.
      isRevoking = true;
      var _ =
          elections
              .revoke(abandoned.election(), abandoned.token())
              .thenRunAsync(forget, agent.replies());
    } else if (System.nanoTime() - lookedUpNanos > agent.timeoutNanos() / LOOKUPS_PER_TIMEOUT) {
      lookedUpNanos = System.nanoTime();
      var _ =
          elections
              .find(abandoned.election(), Freshness.LINEARIZABLE)
              .thenAcceptAsync(
                  read -> {
                    if (read.value().map(it -> hasEnded(it, token)).orElse(read.linearizable())) {
                      forget.run();
                    }
                  },
                  agent.replies());
    }
  }

  /** An outdated read can predate the grant, so the absence of the holder proves nothing. */
  private static boolean hasEnded(Elections.Listed election, long token) {
    return election.view().holder().filter(it -> it.token().value() > token).isPresent()
        || election.view().history().stream().anyMatch(it -> it.token().value() >= token);
  }

  /** Whether it has ended, and holds nothing. */
  synchronized boolean isSettled() {
    return state == State.LOST && remote.findAbandoned().isEmpty();
  }

  int waiting() {
    return polls.size();
  }
}
