package dev.incumbent.coordinators.consul;

import dev.incumbent.coordinators.consul.ConsulAgent.Reply;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Stores elections in Consul's key-value store, one key each:
 *
 * <pre>
 * PREFIX/coordinator      the random cluster id, created by the first client
 * PREFIX/elections/NAME   the record, in JSON: see {@link KeptRecord}
 * </pre>
 *
 * <p>A write uses {@code cas} with the {@code ModifyIndex} at which the expected version was read,
 * either just before or by a consistent read within the write. No index is therefore older than
 * {@link Revisions} allows. If an index repeats because an older backup was restored into a new
 * Consul, it belongs to a record with a different version.
 *
 * <p>Write results: {@code true} means stored on the disks of a majority. {@code false} means not
 * stored, unless the key now holds this same write because an intermediary sent the request twice.
 * A rejection by Consul (permissions, size, rate limit) means not stored. Anything else is unknown.
 *
 * <p>Not guaranteed: safety if a write is in flight while all of Consul is replaced from an older
 * backup, and the record is then written there under the same index.
 *
 * <p>Threads: thread-safe. A call blocks for at most nine tenths of the call timeout.
 */
final class ConsulLeaseStore implements LeaseStore {
  static final StoreCapabilities CAPABILITIES =
      new StoreCapabilities(
          true, Duration.ofSeconds(1), Duration.ofSeconds(1), KeptRecord.MAX_BODY_BYTES, false);

  /** One name for all servers: the leader always has every acknowledged write. */
  private static final String SERVERS = "consul";

  /** HTTP statuses with which Consul rejects a write before executing it. */
  private static final Set<Integer> REFUSALS = Set.of(400, 401, 403, 404, 405, 413, 429);

  private final Duration call;
  private final ConsulAgent agent;
  private final ConsulClusterId cluster;
  private final ElectionKeys keys;
  private final Revisions revisions = new Revisions();
  private final AtomicReference<Optional<ConsulListener>> listener =
      new AtomicReference<>(Optional.empty());

  /**
   * Does not contact a server.
   *
   * @param callTimeout the time after which a call is abandoned
   */
  ConsulLeaseStore(ConsulAddress address, Duration callTimeout) {
    this.call = callTimeout.multipliedBy(9).dividedBy(10);
    this.agent = new ConsulAgent(address);
    this.keys = new ElectionKeys(address.prefix() + "/elections/");
    this.cluster = new ConsulClusterId(agent, address.prefix() + "/coordinator", keys);
  }

  @Override
  public StoreCapabilities capabilities() {
    return CAPABILITIES;
  }

  @Override
  public BackendReport inspect() {
    var _ = clusterId();
    return BackendReport.unknown(
        "Make sure that the Consul servers do not run with -dev, which keeps nothing on disk.");
  }

  @Override
  public boolean disableSetup() {
    cluster.disableSetup();
    return true;
  }

  @Override
  public String clusterId() {
    return cluster.get(CallDeadline.in(call));
  }

  @Override
  public Optional<StoredRecord> read(ElectionName election) {
    long askedNanos = System.nanoTime();
    Optional<KeptRecord> found = find(election, CallDeadline.in(call));
    revisions.read(
        election,
        found.map(it -> it.stored().version()).orElse(0L),
        found.map(KeptRecord::modifyIndex).orElse(0L),
        askedNanos);
    return found.map(KeptRecord::stored);
  }

  @Override
  public Sighting sight(ElectionName election) {
    return new Sighting(read(election), Optional.of(SERVERS));
  }

  private Optional<KeptRecord> find(ElectionName election, CallDeadline limit) {
    cluster.checkIfDue(limit);
    String key = keys.of(election);
    Reply reply = agent.read(key, ConsulAgent.CONSISTENT, limit);
    if (reply.isMissing()) {
      cluster.requireInPlace(limit);
      return Optional.empty();
    }
    try {
      KeptRecord found = KeptRecord.of(reply.body());
      cluster.requireRecordOf(found.cluster(), key, limit);
      return Optional.of(found);
    } catch (IllegalArgumentException e) {
      throw new StoreDeniedException(
          agent.label()
              + ": key '"
              + key
              + "' does not contain an election record ("
              + e.getMessage()
              + "): delete it, or choose another prefix");
    }
  }

  @Override
  public boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next) {
    CallDeadline limit = CallDeadline.in(call);
    cluster.checkIfDue(limit);
    OptionalLong index = revisions.take(election, ifVersion, System.nanoTime());
    if (index.isEmpty()) {
      index = indexOf(election, ifVersion, limit);
    }
    if (index.isEmpty()) {
      return false;
    }
    String write = UUID.randomUUID().toString();
    String value = KeptRecord.valueOf(cluster.get(limit), write, next);
    return put(election, "cas=" + index.getAsLong(), value, limit)
        || isThere(election, write, limit);
  }

  @Override
  public boolean compareAndSet(
      ElectionName election, long ifVersion, StoredRecord next, Optional<String> server) {
    return server.filter(it -> !it.equals(SERVERS)).isEmpty()
        && compareAndSet(election, ifVersion, next);
  }

  /** Returns the {@code cas} index for replacing the record; empty if its version differs. */
  private OptionalLong indexOf(ElectionName election, long version, CallDeadline limit) {
    if (version == 0) {
      cluster.requireInPlace(limit);
      return OptionalLong.of(0);
    }
    return find(election, limit)
        .filter(it -> it.stored().version() == version)
        .map(it -> OptionalLong.of(it.modifyIndex()))
        .orElse(OptionalLong.empty());
  }

  private boolean put(ElectionName election, String condition, String value, CallDeadline limit) {
    Reply reply;
    try {
      reply = agent.put(keys.of(election), condition, value, limit);
    } catch (ConnectException e) {
      throw agent.unreachable(keys.of(election), e);
    } catch (IOException e) {
      throw new OutcomeUnknownException(unknown(election, String.valueOf(e.getMessage())), e);
    }
    if (REFUSALS.contains(reply.status())) {
      throw agent.refused("election '" + election + "' was not changed", reply);
    }
    return switch (reply.isOk() ? reply.body().strip() : "") {
      case "true" -> true;
      case "false" -> false;
      default -> throw new OutcomeUnknownException(unknown(election, agent.explain(reply)));
    };
  }

  private boolean isThere(ElectionName election, String write, CallDeadline limit) {
    try {
      return find(election, limit).filter(it -> it.write().equals(write)).isPresent();
    } catch (UnavailableException e) {
      throw new OutcomeUnknownException(unknown(election, String.valueOf(e.getMessage())), e);
    }
  }

  @Override
  public List<ElectionName> list(String prefix, String after, int limit) {
    CallDeadline deadline = CallDeadline.in(call);
    List<ElectionName> names = keys.list(agent, prefix, deadline);
    if (names.isEmpty()) {
      // A listing silently omits the keys that the token may not read, but a read is denied.
      var _ = agent.read(keys.beginning(prefix) + "any", ConsulAgent.CONSISTENT, deadline);
    }
    return names.stream()
        .filter(it -> it.value().startsWith(prefix) && it.value().compareTo(after) > 0)
        .sorted()
        .limit(limit)
        .toList();
  }

  @Override
  public void ping() {
    cluster.ping(CallDeadline.in(call));
  }

  @Override
  public void onChange(Consumer<ElectionName> changed) {
    ConsulListener started =
        ConsulListener.start(
            agent, keys, () -> revisions.recent(System.nanoTime()), it -> report(it, changed));
    listener.getAndSet(Optional.of(started)).ifPresent(ConsulListener::close);
  }

  /**
   * Reports twice after this client's own write, because a leader skips one notification. It must
   * read: its next write needs the new index, and one response can stand for several writes.
   */
  private void report(ElectionName election, Consumer<ElectionName> changed) {
    if (!revisions.contains(election)) {
      changed.accept(election);
    }
    changed.accept(election);
  }

  @Override
  public void close() {
    listener.getAndSet(Optional.empty()).ifPresent(ConsulListener::close);
    agent.close();
  }

  private Failure unknown(ElectionName election, String why) {
    return Failure.of(
        FailureCode.OUTCOME_UNKNOWN,
        agent.label()
            + ": the outcome of the write to election '"
            + election
            + "' is unknown: "
            + why);
  }
}
