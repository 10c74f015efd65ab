package dev.incumbent.core.machine;

import dev.incumbent.core.machine.Leaderships.LeadershipEnd;
import dev.incumbent.core.machine.persistent.PersistentMap;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * An election in the replicated state. It outlives its candidates, because its history and last
 * token must be kept.
 *
 * @param history the ended leaderships, newest first
 * @param lastEnded the latest grant, if it has ended; see {@link #lastGrant}
 * @param deletedVersion the highest version of any of its deleted keys. A recreated key continues
 *     from there, so that a compare-and-set intended for the deleted key cannot succeed on it
 */
record ElectionRecord(
    ElectionName name,
    Optional<Grant> holder,
    PersistentMap<Campaign.Place, Campaign> queue,
    List<ElectionView.Past> history,
    Optional<Claimed> lastEnded,
    Predecessors predecessors,
    long deletedVersion,
    ElectionConditions conditions) {
  ElectionRecord {
    history = List.copyOf(history);
  }

  /** The token and grant id that claimed the election's scope in the key-value store. */
  record Claimed(FencingToken token, GrantId grant) {
    static Claimed by(Grant grant) {
      return new Claimed(grant.token(), grant.id());
    }
  }

  static ElectionRecord unknown(ElectionName name) {
    return new ElectionRecord(
        name,
        Optional.empty(),
        PersistentMap.empty(),
        List.of(),
        Optional.empty(),
        Predecessors.NONE,
        0,
        ElectionConditions.NONE);
  }

  /**
   * Iterates over elections by name, from the first that is at least {@code prefix} and greater
   * than {@code after}.
   */
  static Iterable<ElectionRecord> from(
      PersistentMap<ElectionName, ElectionRecord> elections, String prefix, String after) {
    return elections.valuesFrom(name -> {
      String text = name.value();
      return text.compareTo(after) > 0 && text.compareTo(prefix) >= 0;
    });
  }

  /**
   * The newest grant, ended or not, which is the claim on the election's scope in the key-value
   * store.
   */
  Optional<Claimed> lastGrant() {
    return holder.isPresent() ? holder.map(Claimed::by) : lastEnded;
  }

  /** The leadership with that token, if it is the current one. */
  Optional<Grant> holderWith(FencingToken token) {
    return holder.filter(grant -> grant.token().equals(token));
  }

  /**
   * Every fence that a leader may have to claim: those of the predecessors, the holder and the
   * waiters, and {@code own}.
   */
  Set<String> fencesWith(List<String> own) {
    TreeSet<String> all = new TreeSet<>(predecessors.fencesWith(own));
    holder.ifPresent(grant -> all.addAll(grant.candidate().fences()));
    queue.values().forEach(candidate -> all.addAll(candidate.fences()));
    return all;
  }

  int candidates() {
    return queue.size() + (holder.isPresent() ? 1 : 0);
  }

  /** Returns a copy with the current leadership updated. */
  ElectionRecord withHolder(Grant grant) {
    return new ElectionRecord(
        name,
        Optional.of(grant),
        queue,
        history,
        lastEnded,
        predecessors,
        deletedVersion,
        conditions);
  }

  /** Returns a copy in which a waiting candidate has become the holder. */
  ElectionRecord granted(Grant grant) {
    return new ElectionRecord(
        name,
        Optional.of(grant),
        queue.remove(grant.candidate().place()),
        history,
        Optional.empty(),
        predecessors,
        deletedVersion,
        conditions);
  }

  /** Returns a copy without the holder, and with its end added to the history. */
  ElectionRecord ended(Grant grant, LeadershipEnd end, long atMillis, int historyKept) {
    Campaign candidate = grant.candidate();
    List<ElectionView.Past> newHistory = new ArrayList<>();
    newHistory.add(
        new ElectionView.Past(
            candidate.name(),
            candidate.session(),
            grant.token(),
            grant.id(),
            end.reason(),
            grant.grantedAtMillis(),
            atMillis,
            end.detail()));
    newHistory.addAll(history);
    return new ElectionRecord(
        name,
        Optional.empty(),
        queue,
        newHistory.subList(0, Math.min(newHistory.size(), historyKept)),
        Optional.of(Claimed.by(grant)),
        end.clean() ? predecessors : predecessors.plus(grant),
        deletedVersion,
        conditions.after(grant, end, atMillis));
  }

  /** Returns a copy with only the newest {@code number} ends. */
  ElectionRecord withHistoryKept(int number) {
    return new ElectionRecord(
        name,
        holder,
        queue,
        history.subList(0, Math.min(history.size(), number)),
        lastEnded,
        predecessors,
        deletedVersion,
        conditions);
  }

  ElectionRecord withQueue(PersistentMap<Campaign.Place, Campaign> newQueue) {
    return new ElectionRecord(
        name, holder, newQueue, history, lastEnded, predecessors, deletedVersion, conditions);
  }

  ElectionRecord withPredecessors(Predecessors newPredecessors) {
    return new ElectionRecord(
        name, holder, queue, history, lastEnded, newPredecessors, deletedVersion, conditions);
  }

  ElectionRecord withDeletedVersion(long version) {
    return new ElectionRecord(
        name,
        holder,
        queue,
        history,
        lastEnded,
        predecessors,
        Math.max(version, deletedVersion),
        conditions);
  }

  ElectionRecord withConditions(ElectionConditions newConditions) {
    return new ElectionRecord(
        name, holder, queue, history, lastEnded, predecessors, deletedVersion, newConditions);
  }
}
