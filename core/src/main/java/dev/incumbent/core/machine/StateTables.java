package dev.incumbent.core.machine;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.persistent.PersistentMap;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.election.ElectionName;
import dev.incumbent.session.SessionId;
import java.util.Optional;

/**
 * The tables of the replicated state.
 *
 * @param withdrawn an index of the {@code elections} whose current leadership is withdrawn
 * @param notable an index of the elections that have a running delay or a condition to report
 */
record StateTables(
    PersistentMap<SessionId, SessionRecord> sessions,
    PersistentMap<ElectionName, ElectionRecord> elections,
    PersistentMap<ElectionName, Grant> withdrawn,
    PersistentMap<ElectionName, ElectionName> notable,
    PersistentMap<String, Answer.Stored> keys) {

  static StateTables empty() {
    return new StateTables(
        PersistentMap.empty(),
        PersistentMap.empty(),
        PersistentMap.empty(),
        PersistentMap.empty(),
        PersistentMap.empty());
  }

  Optional<SessionRecord> session(SessionId id) {
    return sessions.find(id);
  }

  Optional<ElectionRecord> election(ElectionName name) {
    return elections.find(name);
  }

  StateTables with(SessionRecord session) {
    return new StateTables(
        sessions.put(session.id(), session), elections, withdrawn, notable, keys);
  }

  StateTables withoutSession(SessionId id) {
    return new StateTables(sessions.remove(id), elections, withdrawn, notable, keys);
  }

  StateTables with(ElectionRecord election) {
    Optional<Grant> withdrawnGrant = election.holder().filter(g -> g.withdrawal().isPresent());
    return new StateTables(
        sessions,
        elections.put(election.name(), election),
        withdrawnGrant
            .map(grant -> withdrawn.put(election.name(), grant))
            .orElseGet(() -> withdrawn.remove(election.name())),
        election.conditions().isNotable()
            ? notable.put(election.name(), election.name())
            : notable.remove(election.name()),
        keys);
  }

  StateTables without(ElectionName election) {
    return new StateTables(
        sessions,
        elections.remove(election),
        withdrawn.remove(election),
        notable.remove(election),
        keys);
  }

  StateTables withKey(String key, Answer.Stored stored) {
    return new StateTables(sessions, elections, withdrawn, notable, keys.put(key, stored));
  }

  StateTables withoutKey(String key) {
    return new StateTables(sessions, elections, withdrawn, notable, keys.remove(key));
  }

  /**
   * Each campaign is stored twice, in its session and in its election, and the copies must agree.
   */
  void checkInvariants(Totals totals) {
    int unmatched = 0;
    for (SessionRecord session : sessions.values()) {
      unmatched += session.candidacies().size();
      long oldest = session.replies().first().map(PersistentMap.Entry::key).orElse(Long.MAX_VALUE);
      check(oldest > session.acknowledged(), "an acknowledged reply is dropped");
    }
    for (ElectionRecord election : elections.values()) {
      ElectionName name = election.name();
      Optional<Grant> holder = election.holder();
      unmatched -= election.candidates();
      holder.ifPresent(it -> checkInvariants(name, it.candidate()));
      election.queue().values().forEach(it -> checkInvariants(name, it));
      long token = election.lastGrant().map(it -> it.token().value()).orElse(0L);
      check(token <= totals.lastToken(), "the next token is above every granted one (S-1)");
      // The repair of a rollback can put a lost grant's delay beside an older, restored holder.
      var delay = election.conditions().lockDelay().filter(it -> it.token().value() <= token);
      check(holder.isEmpty() || delay.isEmpty(), "nothing is granted during a lock delay");
      check(
          withdrawn.find(name).equals(holder.filter(it -> it.withdrawal().isPresent())),
          "exactly the withdrawn leaderships are timed");
      check(
          notable.containsKey(name) == election.conditions().isNotable(), "conditions are indexed");
    }
    check(unmatched == 0, "each candidacy of a session waits or leads in its election");
  }

  private void checkInvariants(ElectionName election, Campaign candidate) {
    var key = new Campaign.CandidacyKey(election, candidate.name());
    var copy = session(candidate.session()).flatMap(it -> it.candidacies().find(key));
    check(copy.equals(Optional.of(candidate)), "a candidate's session has the same campaign");
  }

  /**
   * The cluster-wide counters and flags.
   *
   * @param lastToken the largest token granted; 0 for none
   * @param lastOrder the number of the newest campaign
   * @param storedBytes the total size of the values in the key-value store
   * @param heldOff whether the cluster was restored, and grants nothing until its hold-off has
   *     passed
   * @param removedVersion the largest version of any deleted key of a deleted election
   */
  record Totals(
      long lastToken, long lastOrder, long storedBytes, boolean heldOff, long removedVersion) {
    static final Totals ZERO = new Totals(0, 0, 0, false, 0);

    Totals withLastToken(long token) {
      return new Totals(token, lastOrder, storedBytes, heldOff, removedVersion);
    }

    Totals withLastOrder(long order) {
      return new Totals(lastToken, order, storedBytes, heldOff, removedVersion);
    }

    Totals withStoredBytes(long bytes) {
      return new Totals(lastToken, lastOrder, bytes, heldOff, removedVersion);
    }

    Totals withHeldOff(boolean now) {
      return new Totals(lastToken, lastOrder, storedBytes, now, removedVersion);
    }

    Totals withRemovedVersion(long version) {
      long largest = Math.max(version, removedVersion);
      return new Totals(lastToken, lastOrder, storedBytes, heldOff, largest);
    }
  }
}
