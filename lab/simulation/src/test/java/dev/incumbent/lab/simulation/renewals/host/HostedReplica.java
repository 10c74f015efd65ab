package dev.incumbent.lab.simulation.renewals.host;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.RecordCoordinator;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.core.session.CandidacySettings;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClientProtocol;
import dev.incumbent.core.session.ClientSettings;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.renewals.port.Mode;
import dev.incumbent.lab.simulation.renewals.port.Replica;
import dev.incumbent.lab.simulation.renewals.port.Row;
import dev.incumbent.lab.simulation.renewals.port.Surroundings;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.store.LivenessLocks;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Hosts a {@link ClientProtocol} and its {@link RecordCoordinator}. It is also compiled against the
 * last release, so it may use only what both versions have. That rules out the visitors, which gain
 * methods.
 */
public class HostedReplica implements Replica {
  private static final String CLUSTER_ID = "00000000000000000000000000000001";
  private static final int MAX_EVENTS_PER_INSTANT = 100_000;

  private record Candidacy(String election, Mode mode, boolean once) {}

  private final Surroundings surroundings;
  final RecordCoordinator node;
  private final Settings settings;
  private final ClientProtocol client;
  private final HostedLeaderships leaderships;
  private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
  private final Set<Long> connections = new TreeSet<>();
  private final TreeMap<Long, Candidacy> candidacies = new TreeMap<>();
  private final TreeMap<Long, Consumer<Optional<Result>>> queries = new TreeMap<>();
  private Consumer<String> observer = _ -> {};
  private Optional<CandidacySettings.PreferenceSettings> preference = Optional.empty();
  private long lastNumber;
  private long lastEventNanos;
  private int eventsThisInstant;
  private boolean draining;
  private boolean closing;

  public HostedReplica(Settings settings, Surroundings surroundings) {
    this.settings = settings;
    this.surroundings = surroundings;
    Duration ttl = Duration.ofMillis(settings.ttlMillis());
    LeaseTimings timings = LeaseTimings.ofTtl(ttl);
    ClockReading now = new ClockReading(surroundings.nanos(), surroundings.wallMillis());
    StoreCapabilities capabilities =
        new StoreCapabilities(
            settings.pushes(), Duration.ofMillis(settings.pollMillis()), LeaseTimings.MIN_TTL);
    node =
        new RecordCoordinator(
            "store", capabilities, ttl.dividedBy(4), surroundings::nextRandom, now);
    node.useHints(settings.usesHints());
    node.useWatches(settings.watches());
    if (settings.sharesRenewals()) {
      node.shareRenewals();
    }
    ClientSettings clientSettings =
        new ClientSettings(
            timings,
            settings.name(),
            List.of("store"),
            OptionalLong.of(2 * ttl.toNanos()),
            OptionalLong.of(ClientSettings.defaultMaxWallGainMillis(timings)),
            false);
    client = new ClientProtocol(clientSettings, surroundings::nextRandom, now);
    leaderships = new HostedLeaderships(surroundings, this::toClient);
  }

  @Override
  public void start() {
    toClient(new ClientEvent.Started());
  }

  @Override
  public void prefer(long intervalNanos) {
    preference = Optional.of(new CandidacySettings.PreferenceSettings(0, intervalNanos));
  }

  @Override
  public void campaign(String election, Mode mode, boolean onlyIfVacant) {
    if (closing || candidacies.values().stream().anyMatch(it -> it.election().equals(election))) {
      return;
    }
    candidacies.put(++lastNumber, new Candidacy(election, mode, onlyIfVacant));
    List<String> fences = mode == Mode.AFTER_LEASE ? List.of() : List.of(HostedLeaderships.FENCE);
    Operation.Campaign campaign =
        new Operation.Campaign(
            new ElectionName(election),
            new CandidateName(settings.name()),
            1,
            mode == Mode.AFTER_LEASE ? Revocation.AFTER_LEASE : Revocation.ON_SUSPICION,
            fences,
            settings.name(),
            Bytes.EMPTY,
            onlyIfVacant,
            0,
            mode == Mode.FAST_FAILOVER);
    var outages =
        Optional.of(new CandidacySettings.OutageSettings(settings.ttlMillis() * 6_000_000, fences))
            .filter(_ -> mode == Mode.SURVIVES_OUTAGES);
    OptionalLong none = OptionalLong.empty();
    toClient(
        new ClientEvent.Campaign(
            lastNumber,
            campaign,
            new CandidacySettings(
                none, !onlyIfVacant, 0, none, Optional.empty(), preference, outages)));
  }

  @Override
  public void resign(String election) {
    candidacies.entrySet().stream()
        .filter(it -> it.getValue().election().equals(election))
        .map(it -> new ClientEvent.Leave(it.getKey()))
        .findFirst()
        .ifPresent(this::toClient);
  }

  @Override
  public void revoke(String election, long token) {
    change(new Operation.Revoke(new ElectionName(election), new FencingToken(token)));
  }

  @Override
  public void confirmDead(String election, long token) {
    OperatorAct act = new OperatorAct.ConfirmDead(new FencingToken(token));
    change(new Operation.Operate(new ElectionName(election), act));
  }

  @Override
  public void handOver(String election, String successor) {
    change(new Operation.RequestHandover(new ElectionName(election), new CandidateName(successor)));
  }

  @Override
  public void touch(String election) {
    change(new Operation.Operate(new ElectionName(election), new OperatorAct.Resume()));
  }

  private void change(Operation operation) {
    toClient(new ClientEvent.Change(++lastNumber, operation));
  }

  @Override
  public void query(Optional<String> election, boolean stale, Consumer<Optional<Result>> callback) {
    Query query =
        election.isPresent()
            ? new Query.Election(new ElectionName(election.get()))
            : new Query.Elections("", "", 1_000);
    queries.put(++lastNumber, callback);
    toClient(new ClientEvent.Ask(lastNumber, query, stale, Optional.empty()));
  }

  @Override
  public void observe(Consumer<String> callback) {
    observer = callback;
    toClient(new ClientEvent.Observe(++lastNumber, List.of()));
  }

  @Override
  public void close() {
    closing = true;
    toClient(new ClientEvent.Close());
  }

  @Override
  public void onWakeUp() {
    run(() -> {
      if (isDue(client.wakeAtNanos())) {
        toClient(new ClientEvent.Woken());
      }
      if (isDue(node.wakeAtNanos())) {
        toNode(new StoreEvent.Woken());
      }
    });
  }

  private boolean isDue(OptionalLong nanos) {
    return nanos.isPresent() && nanos.getAsLong() - surroundings.nanos() <= 0;
  }

  @Override
  public void onRead(long call, Optional<Row> row, String server) {
    toNode(new StoreEvent.Read(call, row.map(HostedReplica::stored), Optional.of(server)));
  }

  private static StoredRecord stored(Row row) {
    Bytes body = Bytes.copyOf(row.body().array());
    return new StoredRecord(row.version(), row.token(), row.holder(), body);
  }

  @Override
  public void onWritten(long call, boolean done) {
    toNode(new StoreEvent.WasSet(call, done));
  }

  @Override
  public void onListed(long call, List<String> names) {
    toNode(new StoreEvent.Listed(call, names.stream().map(ElectionName::new).toList()));
  }

  @Override
  public void onFailed(long call, CallFailure failure) {
    FailureCode code =
        failure == CallFailure.OUTCOME_UNKNOWN
            ? FailureCode.OUTCOME_UNKNOWN
            : FailureCode.UNAVAILABLE;
    boolean denied = failure == CallFailure.DENIED;
    toNode(new StoreEvent.Failed(call, Failure.of(code, failure.name()), denied, Duration.ZERO));
  }

  @Override
  public void onChanged(String election) {
    toNode(new StoreEvent.Changed(new ElectionName(election)));
  }

  @Override
  public void onCarried(String election, Row row, String server) {
    Sighting carried = new Sighting(Optional.of(stored(row)), Optional.of(server));
    toNode(new StoreEvent.Changed(new ElectionName(election), Optional.of(carried)));
  }

  @Override
  public void onSubscribed() {
    toNode(new StoreEvent.Resubscribed());
  }

  @Override
  public void onLockChanged(OptionalLong key, boolean borrowed) {
    toNode(new StoreEvent.LockChanged(key, Optional.empty(), borrowed));
  }

  @Override
  public void onProbed(long call, Set<Long> held) {
    toNode(new StoreEvent.LocksProbed(call, Optional.of(new LivenessLocks.Probe("locks", held))));
  }

  private void toNode(StoreEvent event) {
    run(() -> {
      List<StoreAction> actions = node.on(event, now());
      node.checkInvariants();
      actions.forEach(this::perform);
    });
  }

  private void toClient(ClientEvent event) {
    run(() -> {
      List<ClientAction> actions = client.on(event, now());
      client.checkInvariants();
      actions.forEach(this::perform);
    });
  }

  private ClockReading now() {
    return new ClockReading(surroundings.nanos(), surroundings.wallMillis());
  }

  /** Handles events one at a time, and then asks for the next wake-up. */
  private void run(Runnable event) {
    queue.add(event);
    if (draining) {
      return;
    }
    draining = true;
    long nanos = surroundings.nanos();
    eventsThisInstant = nanos == lastEventNanos ? eventsThisInstant : 0;
    lastEventNanos = nanos;
    while (!queue.isEmpty()) {
      if (++eventsThisInstant > MAX_EVENTS_PER_INSTANT) {
        throw new IllegalStateException(settings.name() + " spins");
      }
      queue.remove().run();
    }
    draining = false;
    client.wakeAtNanos().ifPresent(surroundings::wakeAt);
    node.wakeAtNanos().ifPresent(surroundings::wakeAt);
  }

  /** This store does not deliver requests to yield, which only locks use. */
  private void perform(StoreAction action) {
    if (action instanceof StoreAction.Send it) {
      if (connections.contains(it.connection())) {
        toClient(new ClientEvent.Received(it.connection(), it.message()));
      }
    } else if (action instanceof StoreAction.Read it) {
      surroundings.read(it.call(), it.election().value());
    } else if (action instanceof StoreAction.CompareAndSet it) {
      StoredRecord next = it.next();
      ByteBuffer body = ByteBuffer.wrap(next.body().toArray());
      Row row = new Row(next.version(), next.token(), next.holder(), body);
      surroundings.write(
          it.call(), it.election().value(), it.ifVersion(), row, it.server(), it.hints().quiet());
    } else if (action instanceof StoreAction.ListNames it) {
      surroundings.list(it.call(), it.prefix(), it.after(), it.ping() ? 0 : it.limit());
    } else if (action instanceof StoreAction.Watch it) {
      surroundings.watch(it.election().value(), it.on());
    } else if (action instanceof StoreAction.ProbeLocks it) {
      surroundings.probe(it.call(), it.keys());
    } else if (action instanceof StoreAction.Identify it) {
      toNode(new StoreEvent.Identified(it.call(), CLUSTER_ID));
    } else if (action instanceof StoreAction.ReportDenial it) {
      surroundings.onDenial(it.cause());
      toClient(new ClientEvent.Denied(it.cause()));
    } else if (action instanceof StoreAction.Log it) {
      surroundings.trace(it::message);
    }
  }

  private void perform(ClientAction action) {
    if (action instanceof ClientAction.Send it) {
      toNode(new StoreEvent.Received(it.connection(), it.message()));
    } else if (action instanceof ClientAction.Connect it) {
      connections.add(it.connection());
    } else if (action instanceof ClientAction.Disconnect it) {
      connections.remove(it.connection());
      toNode(new StoreEvent.Disconnected(it.connection()));
    } else if (action instanceof ClientAction.AnswerRead it) {
      answer(it.call(), Optional.of(result(it.answer())));
    } else if (action instanceof ClientAction.Fail it) {
      answer(it.call(), Optional.empty());
    } else if (action instanceof ClientAction.Resync it) {
      it.views().forEach(view -> observer.accept(view.election().value()));
    } else if (action instanceof ClientAction.ObservedEvents it) {
      it.events().forEach(event -> observer.accept(event.election().value()));
    } else if (action instanceof ClientAction.Finished it) {
      Candidacy finished = candidacies.remove(it.candidacy());
      if (finished != null && !finished.once() && it.failure().isEmpty()) {
        surroundings.soon(() -> campaign(finished.election(), finished.mode(), false));
      }
    } else {
      leaderships.perform(action);
    }
    if (!(action instanceof ClientAction.Send)) {
      surroundings.trace(action::toString);
    }
  }

  private void answer(long call, Optional<Result> result) {
    Optional.ofNullable(queries.remove(call)).ifPresent(it -> it.accept(result));
  }

  private static Result result(ServerMessage.ReadAnswer answer) {
    Answer.Elections elections = (Answer.Elections) answer.answer();
    List<Shown> shown = new ArrayList<>();
    for (int i = 0; i < elections.views().size(); i++) {
      Optional<ElectionView.Holder> holder = elections.views().get(i).holder();
      shown.add(
          new Shown(
              elections.views().get(i).election().value(),
              holder.map(it -> it.candidate().value()).orElse(""),
              holder.map(it -> it.token().value()).orElse(0L),
              holder.map(ElectionView.Holder::ttlMillis).orElse(0L),
              elections.liveness().get(i).renewalAgeMillis(),
              elections.liveness().get(i).stalled()));
    }
    return new Result(shown, answer.index(), answer.linearizable(), answer.ageMillis());
  }
}
