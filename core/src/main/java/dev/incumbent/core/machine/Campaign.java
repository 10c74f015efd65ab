package dev.incumbent.core.machine;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.session.SessionId;
import java.util.List;

/**
 * One campaign, from when it is applied until it is cancelled or its leadership ends.
 *
 * @param order the campaign's cluster-wide sequence number, which gives both its age and its
 *     identity
 */
record Campaign(
    SessionId session,
    CandidateName name,
    long order,
    int priority,
    Revocation revocation,
    List<String> fences,
    String incarnation,
    Bytes metadata,
    long lockDelayMillis) {
  Campaign {
    fences = List.copyOf(fences);
  }

  static Campaign of(SessionId session, long order, Operation.Campaign campaign) {
    return new Campaign(
        session,
        campaign.candidate(),
        order,
        campaign.priority(),
        campaign.revocation(),
        campaign.fences(),
        campaign.incarnation(),
        campaign.metadata(),
        campaign.lockDelayMillis());
  }

  /** Returns an equal campaign that reuses the equal fields of {@code other}, to save memory. */
  Campaign sharing(Campaign other) {
    return new Campaign(
        session.equals(other.session) ? other.session : session,
        name.equals(other.name) ? other.name : name,
        order,
        priority,
        revocation,
        fences.equals(other.fences) ? other.fences : fences,
        incarnation.equals(other.incarnation) ? other.incarnation : incarnation,
        metadata.equals(other.metadata) ? other.metadata : metadata,
        lockDelayMillis);
  }

  Campaign withMetadata(Bytes newMetadata) {
    return new Campaign(
        session,
        name,
        order,
        priority,
        revocation,
        fences,
        incarnation,
        newMetadata,
        lockDelayMillis);
  }

  Place place() {
    return new Place(priority, order);
  }

  /** A place in an election's queue: the higher priority first, then the older campaign. */
  record Place(int priority, long order) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int byPriority = Integer.compare(other.priority, priority);
      return byPriority != 0 ? byPriority : Long.compare(order, other.order);
    }
  }

  /** Identifies one of a session's candidacies by its election and candidate name. */
  record CandidacyKey(ElectionName election, CandidateName candidate)
      implements Comparable<CandidacyKey> {
    @Override
    public int compareTo(CandidacyKey other) {
      int byElection = election.compareTo(other.election);
      return byElection != 0 ? byElection : candidate.compareTo(other.candidate);
    }
  }
}
