package dev.incumbent.lab.simulation.store;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.lab.simulation.check.RecordCheck;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.store.StoredRecord;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What one process has seen of each record, as far as its messages and store calls show. The
 * promises of S-1 and S-2 after a rollback depend on that. Nothing here asks the production code
 * what it remembers, because that is what the checks test.
 */
final class SeenRecords {
  /** Why a process may have read a record. */
  enum Purpose {
    /** It was idle, so the read only showed which server answers. Nothing decodes such a reply. */
    PING,
    /** A query was open. Its reads count as seen, but are not used to repair a record. */
    MAYBE_A_QUERY,
    /** It campaigns in the election, observes it, or has asked to change it. */
    FOLLOWING
  }

  private static final class Seen {
    private long version;
    private long largestToken;
    private Optional<RecordState> last = Optional.empty();

    /** The newest record that it has followed; empty if its calls do not show which that is. */
    private Optional<RecordState> followed = Optional.empty();

    /** Whether it has since read a record that cannot descend from {@link #followed}. */
    private boolean sawRollback;

    /**
     * Whether a record since that rollback had a completed run. An idle process then has none to
     * restore, and an operator may remove the election.
     */
    private boolean sawRunSince;
  }

  private final SimClient client;
  private final RecordCheck check;
  private final boolean hasStaleReads;
  private final TreeMap<ElectionName, Seen> byElection = new TreeMap<>();
  private final TreeMap<Long, Operation> openRequests = new TreeMap<>();
  private final TreeSet<Long> openQueries = new TreeSet<>();

  /** The elections that an observer has been told of. Until then, it may not have found them. */
  private final TreeSet<ElectionName> observed = new TreeSet<>();

  private boolean sweeps;

  /** Whether the node is handling a renewal. A read that this starts is not a query's. */
  private boolean isRenewing;

  /** Whether the node is handling a query. A read that this starts is not a ping. */
  private boolean isAsking;

  /** The number of the last renewal, until it is acknowledged. Until then, pings are retried. */
  private OptionalLong openRenewal = OptionalLong.empty();

  SeenRecords(SimClient client, RecordCheck check, boolean hasStaleReads) {
    this.client = client;
    this.check = check;
    this.hasStaleReads = hasStaleReads;
  }

  void onEvent(StoreEvent event) {
    isRenewing =
        event instanceof StoreEvent.Received it && it.message() instanceof ClientMessage.Renew;
    isAsking =
        event instanceof StoreEvent.Received it && it.message() instanceof ClientMessage.Read;
  }

  void onMessage(ClientMessage message) {
    if (message instanceof ClientMessage.Request it) {
      openRequests.put(it.sequence(), it.operation());
    } else if (message instanceof ClientMessage.Read it) {
      openQueries.add(it.id());
    } else if (message instanceof ClientMessage.Open it) {
      openRequests.clear(); // A new session abandons the requests of the last one.
      openRenewal = OptionalLong.of(it.renewal());
    } else if (message instanceof ClientMessage.Renew it) {
      openRenewal = OptionalLong.of(it.renewal());
    } else if (message instanceof ClientMessage.Unobserve) {
      observed.clear();
    }
  }

  void onReply(ServerMessage message) {
    if (message instanceof ServerMessage.Response it) {
      openRequests.remove(it.sequence());
    } else if (message instanceof ServerMessage.RequestRefused it) {
      openRequests.remove(it.sequence());
    } else if (message instanceof ServerMessage.ReadAnswer it) {
      openQueries.remove(it.id());
    } else if (message instanceof ServerMessage.ReadFailed it) {
      openQueries.remove(it.id());
    } else if (message instanceof ServerMessage.Opened it) {
      acknowledged(it.renewal());
    } else if (message instanceof ServerMessage.Renewed it) {
      acknowledged(it.renewal());
    } else if (message instanceof ServerMessage.Resync it) {
      it.views().forEach(view -> observed.add(view.election()));
    } else if (message instanceof ServerMessage.Events it) {
      it.events().forEach(event -> observed.add(event.election()));
    }
  }

  private void acknowledged(long renewal) {
    if (openRenewal.equals(OptionalLong.of(renewal))) {
      openRenewal = OptionalLong.empty();
    }
  }

  /** Observations end with their stream, and the next one must find its elections again. */
  void onDisconnect() {
    observed.clear();
  }

  /** The sweep for dead holders' locks writes without what the client has seen. */
  void onSweep() {
    sweeps = true;
  }

  /** The purpose of a read that starts now. */
  Purpose purpose(ElectionName name) {
    Seen seen = byElection.get(name);
    boolean isIdle =
        seen != null
            && !observed.contains(name)
            && openRequests.values().stream().noneMatch(it -> it.election().equals(name))
            && (client.application().candidacies().isEmpty()
                || seen.last.filter(this::listsSession).isEmpty());
    if (!openQueries.isEmpty()) {
      boolean mayRetryAPing = isIdle && openRenewal.isPresent() && !isAsking;
      return isRenewing || mayRetryAPing ? Purpose.PING : Purpose.MAYBE_A_QUERY;
    }
    return isIdle ? Purpose.PING : Purpose.FOLLOWING;
  }

  private boolean listsSession(RecordState state) {
    return client.session().filter(it -> !state.candidatesOf(it).isEmpty()).isPresent();
  }

  void onRead(ElectionName name, Optional<StoredRecord> stored, Purpose purpose) {
    Seen seen = byElection.computeIfAbsent(name, _ -> new Seen());
    RecordState read = check.state(name, stored);
    Optional<RecordState> before = seen.last;
    if (purpose != Purpose.PING) {
      see(seen, stored, read);
    }
    if (purpose == Purpose.MAYBE_A_QUERY
        && before.filter(it -> isRolledBack(read, it)).isPresent()) {
      // A late reply can list an entry that the session has since ended. It stays idle.
      seen.last = before;
    }
    Optional<RecordState> followed = seen.followed;
    if (followed.filter(it -> isRolledBack(read, it)).isPresent()) {
      seen.sawRollback = true;
      seen.followed =
          followed.filter(it -> hasNoLaterOperatorAct(read, it) && !isRestored(read, it));
    } else if (seen.sawRollback
        || !followed.flatMap(RecordState::lastMark).equals(read.lastMark())) {
      boolean isSuccessor =
          !check.wasRolledBack(name)
              || followed.flatMap(RecordState::lastMark).flatMap(read::has).orElse(false);
      boolean follows = purpose == Purpose.FOLLOWING && !seen.sawRollback && isSuccessor;
      seen.followed = Optional.of(read).filter(_ -> follows);
    }
    boolean hasRun = read.view().flatMap(ElectionView::lastRun).isPresent();
    seen.sawRunSince = seen.sawRollback && (seen.sawRunSince || hasRun);
  }

  /** The store has confirmed one of its writes. */
  void onWritten(ElectionName name, StoredRecord stored) {
    Seen seen = byElection.computeIfAbsent(name, _ -> new Seen());
    RecordState written = check.state(name, Optional.of(stored));
    see(seen, Optional.of(stored), written);
    seen.followed = Optional.of(written);
    seen.sawRollback = false;
    seen.sawRunSince = false;
  }

  private static void see(Seen seen, Optional<StoredRecord> stored, RecordState state) {
    seen.version = stored.map(StoredRecord::version).orElse(0L);
    seen.largestToken = Math.max(seen.largestToken, stored.map(StoredRecord::token).orElse(0L));
    seen.last = Optional.of(state);
  }

  private static boolean isRolledBack(RecordState read, RecordState earlier) {
    return read.index() < earlier.index() || !earlier.lastMark().flatMap(read::has).orElse(true);
  }

  /** Whether the record was deleted, or shows that no operator has acted since its rollback. */
  private static boolean hasNoLaterOperatorAct(RecordState read, RecordState lost) {
    return read.index() == 0
        || (read.view().isPresent()
            && lost.view().isPresent()
            && notes(read).stream().limit(1).allMatch(notes(lost)::contains));
  }

  /** A process that does not campaign forgets lost operator actions once the record has them. */
  private boolean isRestored(RecordState read, RecordState lost) {
    return read.view().isPresent()
        && !listsSession(lost)
        && !notes(read).isEmpty()
        && notes(read).equals(notes(lost));
  }

  private static List<Conditions.Note> notes(RecordState state) {
    return state.view().orElseThrow().conditions().notes();
  }

  /** What it knows as it sends a write of that record. */
  RecordCheck.Knowledge knowledge(ElectionName name) {
    Seen seen = byElection.getOrDefault(name, new Seen());
    Optional<RecordState> lost =
        seen.followed.filter(_ -> seen.sawRollback && !hasStaleReads && !sweeps);
    boolean isOperating =
        openRequests.values().stream()
            .filter(it -> it instanceof Operation.Operate || it instanceof Operation.Remove)
            .anyMatch(it -> it.election().equals(name));
    boolean owesRun = !seen.sawRunSince || lost.filter(this::listsSession).isPresent();
    return new RecordCheck.Knowledge(seen.largestToken, lost, owesRun, isOperating);
  }

  boolean lastSaw(ElectionName name, long version) {
    Seen seen = byElection.get(name);
    return seen != null && seen.version == version;
  }

  boolean hasSeen(ElectionName name) {
    return LockNames.isWide(name) ? !byElection.isEmpty() : byElection.containsKey(name);
  }
}
