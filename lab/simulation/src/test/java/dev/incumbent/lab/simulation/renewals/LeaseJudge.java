package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.election.EndReason;
import dev.incumbent.lab.simulation.renewals.port.Belief;
import dev.incumbent.lab.simulation.renewals.port.Mode;
import dev.incumbent.lease.LeaseTimings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Compares the leaderships that processes believe valid with each other, and with the store.
 *
 * <ul>
 *   <li>I2 and I3: tokens are unique and grow, unless the store has lost them.
 *   <li>I7: {@code AFTER_LEASE} leaderships do not overlap, and none is ended while it is valid.
 *   <li>Lease rule 5 and L-11: one that another client has ended or withdrawn does not stay valid.
 *   <li>S-2: no lease lasts a TTL beyond the loss of its record, or the notification of that.
 *   <li>Heartbeats renew a record for at most eight minutes.
 *   <li>I12: none ends in a quiet phase.
 * </ul>
 */
final class LeaseJudge implements ClientProcess.Listener, VersionedStore.Listener {
  private static final class Held {
    final ClientProcess process;
    final Belief belief;

    /** Whether nothing has happened that could end it. */
    boolean steady;

    /** Since when the record has not shown it, or only as withdrawn. */
    OptionalLong lostNanos = OptionalLong.empty();

    /** Whether that began with the loss of this record alone. */
    boolean isLostAlone;

    Held(ClientProcess process, Belief belief) {
      this.process = process;
      this.belief = belief;
    }

    boolean isValid() {
      return process.isUp() && belief.isValid();
    }

    boolean isIn(Version version) {
      return version.shows(process.name, belief.token());
    }

    @Override
    public String toString() {
      return belief.toString();
    }
  }

  private final Environment environment;
  private final Journal journal;
  private final TreeMap<String, ClientProcess> processes;
  private final Rollbacks rollbacks;
  private final TreeMap<String, Mode> modes = new TreeMap<>();
  private final TreeMap<String, List<Held>> held = new TreeMap<>();

  private final TreeMap<String, List<Held>> grants = new TreeMap<>();

  /** By process and record, when its last successful write was sent. */
  private final TreeMap<String, TreeMap<String, Long>> writtenNanos = new TreeMap<>();

  LeaseJudge(
      Environment environment, TreeMap<String, ClientProcess> processes, Rollbacks rollbacks) {
    this.environment = environment;
    this.processes = processes;
    this.rollbacks = rollbacks;
    journal = environment.journal;
    environment.plan.elections().forEach(it -> modes.put(it.name(), it.mode()));
  }

  private Mode modeOf(String election) {
    return modes.getOrDefault(election, Mode.AFTER_LEASE);
  }

  private List<Held> heldIn(String election) {
    return held.computeIfAbsent(election, _ -> new ArrayList<>());
  }

  private TreeMap<String, Long> writesOf(String process) {
    return writtenNanos.computeIfAbsent(process, _ -> new TreeMap<>());
  }

  /** The process with the newest valid leadership of that election. */
  Optional<ClientProcess> leader(String election) {
    return heldIn(election).stream()
        .filter(Held::isValid)
        .map(it -> it.process)
        .reduce((_, b) -> b);
  }

  @Override
  public void onGranted(ClientProcess process, Belief belief) {
    checkToken(process, belief);
    heldIn(belief.election()).add(new Held(process, belief));
    checkOverlap(belief.election());
    journal.reach(
        Reached.ELECTION_WITH_A_HEARTBEAT_NAME, belief.election().startsWith(Version.HEARTBEATS));
  }

  private void checkToken(ClientProcess process, Belief belief) {
    for (Held earlier : grants.computeIfAbsent(belief.election(), _ -> new ArrayList<>())) {
      boolean isKnown =
          earlier.process == process || !rollbacks.happenedSince(belief.election(), 0);
      if (isKnown && earlier.belief.token() == belief.token()) {
        journal.violate("I2", belief + " has the token of " + earlier);
      } else if (earlier.process == process && earlier.belief.token() > belief.token()) {
        journal.violate("I3", belief + " follows " + earlier);
      }
    }
    grants.get(belief.election()).add(new Held(process, belief));
  }

  @Override
  public void onRenewed(ClientProcess process) {
    TreeMap<String, Long> writes = writesOf(process.name);
    for (Belief belief : process.beliefs) {
      checkOverlap(belief.election());
      checkRenewal(belief);
      long idleNanos = environment.scheduler.now() - writes.getOrDefault(belief.election(), 0L);
      if (idleNanos > process.ttlNanos
          && modeOf(belief.election()) != Mode.SURVIVES_OUTAGES
          && belief.isValid()) {
        journal.reached.add(Reached.QUIESCENCE);
        journal.reach(Reached.POLLED_QUIESCENCE, process.polls);
        journal.reach(
            Reached.POLLED_QUIESCENCE_WITH_LATE_READS,
            process.polls && process.seat.impairments().has(Fault.Kind.LATE_READS));
        if (idleNanos > Rollbacks.QUIESCENCE_NANOS + process.ttlNanos) {
          journal.violate("eight minutes", belief + " is renewed, unwritten for " + idleNanos);
        }
      }
    }
  }

  /**
   * Another client may lead one TTL after the loss, and the margin before that is for stopping. The
   * holder could be cut off right now, so this does not wait to see whether its next poll saves it.
   */
  private void checkRenewal(Belief belief) {
    for (Held it : heldIn(belief.election())) {
      boolean mustNotice = it.process.polls || (it.isLostAlone && !it.process.isReleased);
      if (it.belief == belief && mustNotice && it.lostNanos.isPresent()) {
        long lostNanos = it.process.mustNoticeNanos(belief.election(), it.lostNanos.getAsLong());
        long leftNanos = lostNanos + it.process.ttlNanos - environment.scheduler.now();
        Duration margin = LeaseTimings.ofTtl(Duration.ofNanos(it.process.ttlNanos)).margin();
        // Its clock can be 0.5% slow.
        if (modeOf(belief.election()) != Mode.SURVIVES_OUTAGES
            && belief.isValidIn(Math.max(0, leftNanos - leftNanos / 200 - margin.toNanos()))) {
          journal.violate(
              "S-2", belief + " is renewed, although its record lost it at " + lostNanos);
        }
      }
    }
  }

  private void onChange(Version now, boolean isLostAlone) {
    for (Held it : heldIn(now.name)) {
      it.isLostAlone = it.lostNanos.isEmpty() ? isLostAlone : it.isLostAlone;
      it.lostNanos =
          it.isIn(now) && !now.isWithdrawn()
              ? OptionalLong.empty()
              : OptionalLong.of(it.lostNanos.orElse(environment.scheduler.now()));
    }
  }

  @Override
  public void onEnded(ClientProcess process, Belief belief) {
    for (Held it : List.copyOf(heldIn(belief.election()))) {
      if (it.belief == belief) {
        heldIn(belief.election()).remove(it);
        if (it.steady) {
          journal.violate("I12", belief + " ends in a quiet phase");
        }
      }
    }
  }

  private void checkOverlap(String election) {
    List<Held> all = heldIn(election);
    if (all.size() < 2 || modeOf(election) != Mode.AFTER_LEASE) {
      return;
    }
    for (int i = 0; i < all.size(); i++) {
      for (Held other : all.subList(0, i)) {
        Held one = all.get(i);
        if (one.isValid()
            && other.isValid()
            && !rollbacks.excuses(election, one.process, other.process)
            && !rollbacks.excuses(election, other.process, one.process)) {
          journal.violate("I7", other + " and " + one + " are valid at once");
        }
      }
    }
  }

  @Override
  public void onRollback(List<Version> restored, VersionedStore.Rollback kind) {
    rollbacks.onRollback(restored, kind);
    restored.forEach(it -> onChange(it, kind == VersionedStore.Rollback.ONE_RECORD));
  }

  @Override
  public void onWrite(Version before, Version after, boolean quiet) {
    writesOf(after.writer).merge(after.name, after.sentNanos, Math::max);
    onChange(after, false);
    if (after.lastToken() < before.lastToken() && !rollbacks.happenedSince(after.name, 0)) {
      journal.violate("I3", after.writer + " replaces " + before + " with " + after);
    }
    ClientProcess writer = processes.get(after.writer);
    for (Held it : heldIn(after.name)) {
      if (writer != null && it.process != writer && it.isIn(before)) {
        if (!it.isIn(after)) {
          checkEnd(it, writer, before, after);
        }
        if (!it.isIn(after) || (after.isWithdrawn() && !before.isWithdrawn())) {
          awaitEnd(it);
        }
      }
    }
  }

  private void checkEnd(Held ended, ClientProcess writer, Version before, Version after) {
    Mode mode = modeOf(after.name);
    EndReason reason = after.endOf(ended.belief.token()).orElse(EndReason.RESTORED);
    if (reason == EndReason.RESTORED && rollbacks.happenedSince(after.name, 0)) {
      rollbacks.onRepair(before);
    } else if (reason == EndReason.CRASHED && !ended.process.hasLostLock) {
      journal.violate("L-1", writer + " ends " + ended + " as crashed, but its lock is held");
    } else if (ended.isValid() && !rollbacks.excuses(after.name, ended.process, writer)) {
      if (mode == Mode.AFTER_LEASE
          || (reason == EndReason.EXPIRED && mode != Mode.SURVIVES_OUTAGES)) {
        journal.violate("I7", writer + " ends " + ended + " as " + reason + " while it is valid");
      }
    }
  }

  /** No later renewal extends a leadership that was ended or withdrawn. */
  private void awaitEnd(Held superseded) {
    long sinceNanos = environment.scheduler.now();
    environment.scheduler.after(
        superseded.process.ttlNanos, () -> checkEnded(superseded, sinceNanos));
  }

  private void checkEnded(Held superseded, long sinceNanos) {
    String election = superseded.belief.election();
    if (!superseded.isValid() || rollbacks.happenedSince(election, sinceNanos)) {
      return;
    }
    if (modeOf(election) != Mode.SURVIVES_OUTAGES) {
      journal.violate("lease rule 5", superseded + " is valid, but was ended at " + sinceNanos);
    } else if (environment.claims.get(election) != superseded.belief) {
      environment.scheduler.after(
          superseded.process.ttlNanos,
          () -> {
            if (superseded.isValid() && !rollbacks.happenedSince(election, sinceNanos)) {
              journal.violate("L-11", superseded + " is valid a TTL after its successor's claim");
            }
          });
    }
  }

  /** From now on, the leaderships that the store shows must continue. */
  void startQuietPhase() {
    held.forEach((election, all) -> {
      Version record = environment.store.get(election);
      boolean isCertain = !record.isWithdrawn() && !rollbacks.isRecent(election);
      all.forEach(it -> it.steady = isCertain && it.isValid() && it.isIn(record));
    });
  }

  void endQuietPhase() {
    for (List<Held> all : held.values()) {
      for (Held it : all) {
        if (it.steady && !it.isValid()) {
          journal.violate("I12", it + " has expired in a quiet phase");
        }
        it.steady = false;
      }
    }
  }
}
