package dev.incumbent.core.machine;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.persistent.PersistentMap;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.Delay;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The replicated state at one log index. Successive states share unchanged structure, so keeping
 * one for a read or a snapshot costs almost nothing.
 *
 * <p>Immutable and thread-safe.
 */
public final class CoordinatorState implements StateView {
  private final StateConfig config;
  private final long index;
  private final long term;
  private final StateTables.Totals totals;
  private final StateTables tables;
  private final ElectionViews views;

  CoordinatorState(
      StateConfig config, long term, long index, StateTables.Totals totals, StateTables tables) {
    this.config = config;
    this.term = term;
    this.index = index;
    this.totals = totals;
    this.tables = tables;
    this.views = new ElectionViews(tables, totals);
  }

  /** The state of a cluster whose log is empty. */
  public static CoordinatorState empty(StateConfig config) {
    return new CoordinatorState(config, 0, 0, StateTables.Totals.ZERO, StateTables.empty());
  }

  @Override
  public long index() {
    return index;
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public long lastToken() {
    return totals.lastToken();
  }

  @Override
  public int sessionCount() {
    return tables.sessions().size();
  }

  @Override
  public int electionCount() {
    return tables.elections().size();
  }

  @Override
  public Optional<SessionView> session(SessionId session) {
    return tables.session(session).map(views::session);
  }

  @Override
  public Optional<SessionSummary> summary(SessionId session) {
    return tables
        .session(session)
        .map(s ->
            new SessionSummary(s.ttlMillis(), s.change(), s.presentTerm(), s.replies().size()));
  }

  @Override
  public Optional<OperationResult> answered(SessionId session, long sequence) {
    return tables.session(session).flatMap(s -> s.replies().find(sequence));
  }

  @Override
  public Iterable<SessionView> sessions() {
    return () -> PersistentMap.mapped(tables.sessions().values().iterator(), views::session);
  }

  @Override
  public Optional<ElectionView> election(ElectionName election) {
    return tables.election(election).map(views::election);
  }

  @Override
  public List<ElectionView> elections(String prefix, String after, int limit) {
    List<ElectionView> page = new ArrayList<>();
    for (ElectionRecord election : ElectionRecord.from(tables.elections(), prefix, after)) {
      boolean inside = election.name().value().startsWith(prefix);
      if (!inside || page.size() >= limit) {
        break;
      }
      page.add(views.election(election));
    }
    return page;
  }

  @Override
  public List<ElectionView> notable(int limit) {
    List<ElectionView> page = new ArrayList<>();
    for (ElectionName name : tables.notable().values()) {
      if (page.size() >= limit) {
        break;
      }
      election(name).ifPresent(page::add);
    }
    return page;
  }

  @Override
  public Optional<Delay.Running> holdOff() {
    return DelayExpiry.holdOff(config, totals);
  }

  @Override
  public List<Delay.Running> delays() {
    return DelayExpiry.running(config, tables, totals);
  }

  @Override
  public Optional<Answer.Stored> value(String key) {
    return tables.keys().find(key);
  }

  @Override
  public boolean isSuspectable(ElectionName election, FencingToken token) {
    return tables
        .election(election)
        .flatMap(e -> e.holderWith(token))
        .filter(grant -> grant.candidate().revocation() == Revocation.ON_SUSPICION)
        .isPresent();
  }

  @Override
  public boolean isHeldByAnother(ElectionName election, SessionId session) {
    return tables
        .election(election)
        .flatMap(ElectionRecord::holder)
        .filter(grant -> !grant.candidate().session().equals(session))
        .isPresent();
  }

  @Override
  public boolean isWaitedFor(ElectionName election) {
    return tables.election(election).filter(e -> !e.queue().isEmpty()).isPresent();
  }

  @Override
  public Iterable<Withdrawn> withdrawn() {
    return () ->
        PersistentMap.mapped(
            tables.withdrawn().iterator(), entry -> views.withdrawn(entry.key(), entry.value()));
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    SnapshotCodec.write(this, out);
  }

  @Override
  public void writeBackup(Backup.Origin origin, OutputStream out) throws IOException {
    writeBackup(origin, out, value -> value);
  }

  /** Writes a backup of a state with placeholders, which {@code values} maps to their values. */
  public void writeBackup(Backup.Origin origin, OutputStream out, UnaryOperator<Bytes> values)
      throws IOException {
    SnapshotCodec.write(this, Optional.of(origin), out, values);
  }

  /**
   * Swaps an existing key's value for a placeholder, or back, for a tool that keeps the values on
   * disk. The total of stored bytes still counts the real value, which must be back before a
   * command writes or deletes the key.
   */
  public CoordinatorState withValue(String key, Bytes value) {
    StateTables swapped = tables.withKey(key, value(key).orElseThrow().withValue(value));
    return new CoordinatorState(config, term, index, totals, swapped);
  }

  @Override
  public Optional<Failure> refuses(SessionId session, Operation operation) {
    return OperationLimits.of(config, tables, totals, session, operation)
        .or(() -> TokenFloor.exhausts(totals, operation));
  }

  @Override
  public Optional<Failure> refusesOpen(long ttlMillis, String client) {
    return OperationLimits.ofOpen(config, tables, ttlMillis, client);
  }

  /** For tests and simulations; it walks the whole state. Throws {@link IllegalStateException}. */
  public void checkInvariants() {
    tables.checkInvariants(totals);
  }

  StateConfig config() {
    return config;
  }

  StateTables tables() {
    return tables;
  }

  StateTables.Totals totals() {
    return totals;
  }

  /** Builds the public views of a state's records. */
  record ElectionViews(StateTables tables, StateTables.Totals totals) {
    /** The most predecessors that a view shows. */
    static final int MAX_PREDECESSORS = 100;

    /** A session's candidacies, grouped by status. */
    private record Candidacies(
        List<ServerMessage.Held> held,
        List<ServerMessage.Queued> queued,
        List<StateView.Suspectable> suspectable) {}

    StateView.SessionView session(SessionRecord session) {
      Candidacies grouped = grouped(session);
      return new StateView.SessionView(
          session.id(),
          session.ttlMillis(),
          session.client(),
          session.change(),
          session.presentTerm(),
          session.replies().size(),
          grouped.held(),
          grouped.queued(),
          grouped.suspectable());
    }

    private Candidacies grouped(SessionRecord session) {
      Candidacies grouped =
          new Candidacies(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
      for (var candidacy : session.candidacies()) {
        ElectionName name = candidacy.key().election();
        Optional<ElectionRecord> election = tables.election(name);
        Optional<Grant> grant =
            election
                .flatMap(ElectionRecord::holder)
                .filter(g -> g.candidate().order() == candidacy.value().order());
        if (grant.isEmpty()) {
          grouped.queued().add(new ServerMessage.Queued(name, candidacy.key().candidate()));
        } else {
          grouped
              .held()
              .add(grant.get().held(name, election.orElseThrow().predecessors().toList()));
          if (grant.get().candidate().revocation() == Revocation.ON_SUSPICION) {
            grouped.suspectable().add(new StateView.Suspectable(name, grant.get().token()));
          }
        }
      }
      return grouped;
    }

    ElectionView election(ElectionRecord election) {
      List<ElectionView.Waiting> queue = new ArrayList<>(election.queue().size());
      for (Campaign candidate : election.queue().values()) {
        queue.add(
            new ElectionView.Waiting(
                candidate.session(),
                candidate.name(),
                candidate.incarnation(),
                candidate.metadata(),
                candidate.priority()));
      }
      return new ElectionView(
          election.name(),
          election.holder().map(this::holder),
          queue,
          election.history(),
          conditions(election),
          election.conditions().lastRun());
    }

    private Conditions conditions(ElectionRecord election) {
      ElectionConditions conditions = election.conditions();
      Predecessors predecessors = election.predecessors();
      if (conditions.equals(ElectionConditions.NONE)
          && predecessors.equals(Predecessors.NONE)
          && !totals.heldOff()) {
        return Conditions.NONE;
      }
      return new Conditions(
          conditions.paused(),
          totals.heldOff(),
          conditions.lockDelay(),
          conditions.raises().size(),
          conditions.failedPromotion(),
          inherited(predecessors),
          conditions.notes());
    }

    private static Conditions.Inherited inherited(Predecessors predecessors) {
      List<Conditions.Predecessor> known =
          predecessors.known().stream()
              .limit(MAX_PREDECESSORS)
              .map(one ->
                  new Conditions.Predecessor(
                      one.predecessor().token(),
                      one.predecessor().session(),
                      one.predecessor().candidate(),
                      one.predecessor().incarnation(),
                      one.fences()))
              .toList();
      return new Conditions.Inherited(
          known, predecessors.known().size(), predecessors.mergedFences());
    }

    private ElectionView.Holder holder(Grant grant) {
      Campaign candidate = grant.candidate();
      return new ElectionView.Holder(
          candidate.session(),
          candidate.name(),
          candidate.incarnation(),
          candidate.metadata(),
          grant.token(),
          grant.id(),
          candidate.revocation(),
          grant.promoted(),
          grant.withdrawal().map(Grant.Withdrawal::reason),
          grant.grantedAtMillis(),
          ttlMillis(candidate.session()));
    }

    StateView.Withdrawn withdrawn(ElectionName election, Grant grant) {
      Grant.Withdrawal withdrawal = grant.withdrawal().orElseThrow();
      return new StateView.Withdrawn(
          election,
          grant.token(),
          grant.session(),
          withdrawal.reason(),
          withdrawal.index(),
          ttlMillis(grant.session()));
    }

    private long ttlMillis(SessionId session) {
      return tables.session(session).orElseThrow().ttlMillis();
    }
  }
}
