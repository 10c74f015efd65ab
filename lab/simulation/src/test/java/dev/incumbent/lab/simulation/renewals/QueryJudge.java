package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.port.Belief;
import dev.incumbent.lab.simulation.renewals.port.Mode;
import dev.incumbent.lab.simulation.renewals.port.Replica.Result;
import dev.incumbent.lab.simulation.renewals.port.Replica.Shown;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Sends queries, and compares their answers with the store's history (I6) and with the state of the
 * leader's process (L-6). No release may show a heartbeat record as an election.
 */
final class QueryJudge {
  /** Covers the offsets of two wall clocks. */
  private static final long SLACK_MILLIS = 150;

  /**
   * @param quiet whether no fault is in progress, so that the query must succeed
   * @param valid the leaderships that were valid when it was sent
   */
  private record Asked(ClientProcess by, long atNanos, boolean quiet, List<Belief> valid) {}

  private final Environment environment;
  private final Journal journal;
  private final TreeMap<String, ClientProcess> processes;
  private final Rollbacks rollbacks;

  /** Whether the run is in a quiet phase. */
  boolean quiet;

  QueryJudge(
      Environment environment, TreeMap<String, ClientProcess> processes, Rollbacks rollbacks) {
    this.environment = environment;
    this.processes = processes;
    this.rollbacks = rollbacks;
    journal = environment.journal;
  }

  /** Queries one election, or lists all. */
  void ask(ClientProcess process, Optional<String> election, boolean stale) {
    List<Belief> valid =
        processes.values().stream()
            .flatMap(it -> it.beliefs.stream())
            .filter(Belief::isValid)
            .toList();
    Asked asked = new Asked(process, environment.scheduler.now(), quiet, valid);
    process.openQueries++;
    process.trace(() -> "asks for " + election + (stale ? ", stale" : ""));
    process.replica.query(
        election,
        stale,
        result -> {
          process.openQueries--;
          result.ifPresentOrElse(it -> check(asked, election, it), () -> checkFailure(asked));
        });
  }

  void observe(ClientProcess process) {
    process.replica.observe(name -> checkIsElection(process, name));
  }

  private void checkFailure(Asked asked) {
    journal.reached.add(Reached.QUERY_FAILED);
    if (asked.quiet()
        && quiet
        && environment.store.after("").stream()
            .noneMatch(it -> it.isUnreadable() || lacksHeartbeat(it))) {
      journal.violate("I11", "a query of " + asked.by() + " fails in a quiet phase");
    }
  }

  /**
   * A query cannot tell a deleted heartbeat record from a hidden one, and only a candidate replaces
   * it. If one is running, the check for a leader (I11) requires that.
   */
  private boolean lacksHeartbeat(Version record) {
    return record.slot().filter(it -> environment.store.get(it).heartbeat().isEmpty()).isPresent()
        && processes.values().stream()
            .noneMatch(it -> it.isUp() && it.name.equals(record.holder()));
  }

  private void check(Asked asked, Optional<String> election, Result result) {
    if (election.isPresent()) {
      checkFreshness(asked, election.get(), result);
    } else if (environment.store.get(Version.HEARTBEATS + 0).heartbeat().isPresent()) {
      journal.reached.add(Reached.HEARTBEATS_LISTED);
    }
    for (Shown shown : result.elections()) {
      checkIsElection(asked.by(), shown.election());
      ClientProcess holder = processes.get(shown.holder());
      if (holder != null) {
        if (shown.ttlMillis() * Scheduler.MILLI != holder.ttlNanos) {
          journal.violate("L-6", asked.by() + " shows the wrong TTL: " + shown);
        }
        if ((result.linearizable() || isUpToDate(asked, shown))
            && !holder.wallJumped
            && !asked.by().wallJumped) {
          checkAge(asked, holder, shown);
        }
      }
    }
  }

  /** A candidate follows the record, so even its stale answer must show a live leader as one. */
  private boolean isUpToDate(Asked asked, Shown shown) {
    return asked.quiet()
        && quiet
        && environment.plan.notifiesAll()
        && environment.store.get(shown.election()).waiters().contains(asked.by().name);
  }

  private void checkIsElection(ClientProcess process, String name) {
    if (name.startsWith(Version.HEARTBEATS) && !environment.store.hasStoredElection(name)) {
      journal.violate("listing", process + " shows " + name + " as an election");
    }
  }

  private void checkFreshness(Asked asked, String election, Result result) {
    if (rollbacks.happenedSince(election, 0)
        || (!result.linearizable() && result.ageMillis().isEmpty())) {
      return;
    }
    long ageNanos =
        result.linearizable() ? 0 : (result.ageMillis().getAsLong() + 2) * Scheduler.MILLI;
    Version oldest = environment.store.at(election, asked.atNanos() - ageNanos - ageNanos / 100);
    if (result.index() < oldest.index()) {
      journal.violate("I6", asked.by() + " misses " + oldest + ": " + result);
    }
  }

  /** A leader that was valid throughout has renewed within its TTL, and a dead one has not. */
  private void checkAge(Asked asked, ClientProcess holder, Shown shown) {
    Version record = environment.store.get(shown.election());
    Optional<Version> heartbeat = record.slot().map(environment.store::get);
    boolean isAcrossEpochs = heartbeat.filter(it -> !it.hasEpochOf(record)).isPresent();
    journal.reach(Reached.QUERY_OF_A_QUIESCENT_RECORD, heartbeat.isPresent());
    journal.reach(
        Reached.POLLED_RECORD_QUERIED_BY_THE_LAST_RELEASE,
        heartbeat.isPresent() && holder.polls && asked.by().isReleased);
    Version whenAsked = environment.store.at(shown.election(), asked.atNanos());
    journal.reach(
        Reached.QUERY_ACROSS_EPOCHS,
        whenAsked
            .slot()
            .filter(it -> !environment.store.get(it).hasEpochOf(whenAsked))
            .isPresent());
    journal.reach(
        Reached.QUERY_AFTER_A_FAILED_HEARTBEAT_READ,
        heartbeat.isPresent() && asked.by().calls.heartbeatFailedNanos > asked.atNanos());
    long ageMillis = shown.renewalAgeMillis().orElse(-1);
    if (holder.crashedNanos.isPresent() && asked.by().seat.number() == 0) {
      journal.reach(Reached.QUERY_OF_A_DEAD_HOLDER, heartbeat.isPresent());
      // A client that has seen a renewal counts from then, however late that was.
      long seenNanos =
          Math.max(
              asked.by().changeSeenNanos(record.name, asked.atNanos()),
              asked.by().changeSeenNanos(record.slot().orElse(""), asked.atNanos()));
      long sinceNanos = Math.max(holder.crashedNanos.getAsLong(), seenNanos);
      long deadMillis = (asked.atNanos() - sinceNanos) / Scheduler.MILLI;
      // The client's monotonic clock can be up to 0.5% slow.
      if (ageMillis < deadMillis - deadMillis / 200 - SLACK_MILLIS) {
        journal.violate("L-6", holder + " has been dead for " + deadMillis + " ms: " + shown);
      }
    } else if (wasValidThroughout(asked, holder, shown) && !isAcrossEpochs) {
      long maxNanos = holder.ttlNanos + environment.scheduler.now() - asked.atNanos();
      if (ageMillis < 0 || ageMillis > maxNanos / Scheduler.MILLI + SLACK_MILLIS) {
        journal.violate("L-6", asked.by() + " shows a valid leader as silent: " + shown);
      }
    }
  }

  private boolean wasValidThroughout(Asked asked, ClientProcess holder, Shown shown) {
    String election = shown.election();
    // A stalled query reads the heartbeat that the record named then, even if it names none now.
    Optional<String> slot = environment.store.at(election, asked.atNanos()).slot();
    return !rollbacks.isRecent(election)
        && slot.filter(it -> rollbacks.happenedSince(it, asked.atNanos())).isEmpty()
        && slot.filter(it -> environment.store.get(it).hasElection()).isEmpty()
        && !rollbacks.lostRenewalSince(election, asked.atNanos() - holder.ttlNanos)
        && !environment
            .plan
            .elections()
            .contains(new Plan.Election(election, Mode.SURVIVES_OUTAGES))
        && holder.beliefs.stream()
            .filter(it -> it.election().equals(election) && it.token() == shown.token())
            .anyMatch(it -> it.isValid() && asked.valid().contains(it));
  }
}
