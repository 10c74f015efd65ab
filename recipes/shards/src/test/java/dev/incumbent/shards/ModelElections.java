package dev.incumbent.shards;

import static dev.incumbent.shards.VirtualTime.MILLI;

import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A coordinator that does what the specification promises and no more. In particular, a leadership
 * can end as {@code crashed} or {@code revoked} while its holder still considers it valid.
 */
final class ModelElections {
  enum Kind {
    /** Expires leases itself, and does not suspect: the built-in cluster without a fence. */
    CLUSTER,
    /** Also ends each leadership of a disconnected client, one after the other. */
    FENCED_CLUSTER,
    /** Ends a lease only for a waiting candidate that has watched it for a TTL. */
    STORE,
    /** Also ends it for one that has seen the holder's liveness lock held, and then free. */
    FAST_FAILOVER,
    BILLED_STORE;

    boolean isStore() {
      return this != CLUSTER && this != FENCED_CLUSTER;
    }
  }

  private static final int HISTORY = 16;
  private static final int MAX_DETECTION_TICKS = 20;
  private static final SessionId SESSION = new SessionId(0, 1);

  final Kind kind;
  private final VirtualTime time;
  private final TreeMap<String, Election> elections = new TreeMap<>();
  private final List<ModelProcess> clients = new ArrayList<>();
  private long lastGrant;

  /** Makes listings omit the shards and all histories, which is what a slots-only check sees. */
  boolean listsOnlyHeldSlots;

  /** Makes a client forget a lock as soon as it stops probing, unless it has seen it free. */
  boolean forgetsHeldLocks;

  /** Makes a client run its last action without waiting for the calls. */
  boolean ignoresCalls;

  /** Makes a client release without waiting for its last action. */
  boolean ignoresLastAction;

  ModelElections(VirtualTime time, Kind kind) {
    this.time = time;
    this.kind = kind;
    tick();
  }

  void connect(ModelProcess client) {
    clients.add(client);
  }

  Election election(String name) {
    return elections.computeIfAbsent(name, Election::new);
  }

  List<Election> all(String prefix) {
    return elections.values().stream().filter(it -> it.name.startsWith(prefix)).toList();
  }

  /** Pages of shards are short, so that every listing of them takes several. */
  Elections.Page list(String prefix, String after) {
    boolean isShards = prefix.endsWith("/shard/");
    List<Election> rest =
        all(prefix).stream()
            .filter(it -> it.name.compareTo(after) > 0 && !(isShards && listsOnlyHeldSlots))
            .toList();
    int limit = isShards ? 10 : ShardRoster.PAGE;
    return new Elections.Page(
        rest.stream().limit(limit).map(Election::listed).toList(), rest.size() > limit);
  }

  List<Elections.Listed> find(List<String> names) {
    return names.stream()
        .map(elections::get)
        .filter(Objects::nonNull)
        .map(Election::listed)
        .toList();
  }

  /** Deletes a vacant election. */
  void delete(String name) {
    time.check(elections.remove(name).holder == null, "a deleted election had a holder");
  }

  private void tick() {
    time.later(100 * MILLI, this::tick);
    elections.values().forEach(Election::tick);
  }

  final class Election {
    final String name;
    private final List<ModelCandidacy> queue = new ArrayList<>();
    private final List<ElectionView.Past> history = new ArrayList<>();
    ModelCandidacy holder;
    private long token;
    private GrantId grant;
    private long grantedNanos;
    private boolean paused;
    private int cutTicks;

    Election(String name) {
      this.name = name;
    }

    void campaign(ModelCandidacy candidacy) {
      // An onlyIfVacant candidate is granted or rejected, and never waits.
      if (candidacy.role == ShardHost.Role.SLOT
          && (holder != null || paused || !isLive(candidacy.process))) {
        candidacy.process.receive(candidacy::rejected);
        return;
      }
      queue.add(candidacy.role == ShardHost.Role.SLOT ? 0 : queue.size(), candidacy);
      grant("");
      changed();
    }

    void leave(ModelCandidacy candidacy) {
      if (queue.remove(candidacy)) {
        changed();
      }
    }

    boolean canHandOver(String successor) {
      return !paused && queue.stream().anyMatch(it -> it.name.value().equals(successor));
    }

    void release(long released, EndReason reason, String successor) {
      if (holder != null && token == released) {
        end(reason, successor);
      }
    }

    void pause(boolean value) {
      paused = value;
      grant("");
      changed();
    }

    void end(EndReason reason, String successor) {
      ModelCandidacy former = holder;
      long ended = token;
      history.add(
          0,
          new ElectionView.Past(
              former.name,
              SESSION,
              new FencingToken(token),
              grant,
              reason,
              grantedNanos / MILLI,
              time.now() / MILLI,
              ""));
      history.subList(Math.min(HISTORY, history.size()), history.size()).clear();
      holder = null;
      former.process.notifyOfEnd(() -> former.ended(ended));
      grant(successor);
      changed();
    }

    private void grant(String successor) {
      List<ModelCandidacy> live = queue.stream().filter(it -> isLive(it.process)).toList();
      if (holder != null || paused || live.isEmpty()) {
        return;
      }
      ModelCandidacy winner =
          live.stream()
              .filter(it -> it.name.value().equals(successor))
              .findFirst()
              .orElse(live.getFirst());
      queue.remove(winner);
      holder = winner;
      long granted = ++token;
      grant = new GrantId(0, ++lastGrant);
      grantedNanos = time.now();
      cutTicks = 0;
      winner.process.receive(() -> winner.granted(granted));
      changed();
    }

    /** On a store a candidate writes its own grant, so it must be running. */
    private boolean isLive(ModelProcess process) {
      return kind.isStore() ? process.isActive() : time.now() - process.renewedNanos < process.ttl;
    }

    private void tick() {
      if (holder == null) {
        grant("");
        return;
      }
      ModelProcess owner = holder.process;
      long renewedNanos = Math.max(owner.renewedNanos, grantedNanos);
      if (!kind.isStore()) {
        if (time.now() - renewedNanos > owner.ttl) {
          end(EndReason.EXPIRED, "");
        } else if (kind == Kind.FENCED_CLUSTER && detectsCut(owner)) {
          end(EndReason.CRASHED, "");
        }
        return;
      }
      for (ModelCandidacy waiter : queue) {
        ModelProcess process = waiter.process;
        if (!process.isActive()) {
          continue;
        }
        if (time.now() - Math.max(renewedNanos, process.watchedSince(name)) > owner.ttl) {
          end(EndReason.EXPIRED, "");
          return;
        }
        if (kind == Kind.FAST_FAILOVER && process.probeFindsCrash(owner)) {
          end(EndReason.CRASHED, "");
          return;
        }
      }
    }

    /** The delay is random, but bounded, as the repair that the simulation requires is. */
    private boolean detectsCut(ModelProcess owner) {
      cutTicks = owner.isCut() ? cutTicks + 1 : 0;
      return owner.isCut() && (time.random.nextInt(3) == 0 || cutTicks >= MAX_DETECTION_TICKS);
    }

    void changed() {
      clients.forEach(it -> it.notifyObservers(name));
    }

    private Elections.Listed listed() {
      Optional<ModelCandidacy> leader = Optional.ofNullable(holder);
      Conditions conditions =
          new Conditions(
              paused,
              false,
              Optional.empty(),
              0,
              Optional.empty(),
              Conditions.Inherited.NOTHING,
              List.of());
      ElectionView view =
          new ElectionView(
              new ElectionName(name),
              leader.map(this::asHolder),
              List.of(),
              listsOnlyHeldSlots ? List.of() : history,
              conditions);
      OptionalLong age =
          holder != null && kind.isStore()
              ? OptionalLong.of(
                  (time.now() - Math.max(holder.process.renewedNanos, grantedNanos)) / MILLI)
              : OptionalLong.empty();
      return new Elections.Listed(view, -1, age, false);
    }

    private ElectionView.Holder asHolder(ModelCandidacy leader) {
      return new ElectionView.Holder(
          SESSION,
          leader.name,
          "",
          leader.storedMetadata,
          new FencingToken(token),
          grant,
          Revocation.ON_SUSPICION,
          true,
          Optional.empty(),
          grantedNanos / MILLI,
          leader.process.ttl / MILLI);
    }
  }
}
