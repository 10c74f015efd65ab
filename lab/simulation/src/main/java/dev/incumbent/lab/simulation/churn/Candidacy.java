package dev.incumbent.lab.simulation.churn;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.session.CandidacySettings;
import dev.incumbent.election.CandidateName;
import java.util.Optional;

/** What a user knows of one of its candidacies. */
final class Candidacy {
  final long id;

  /** The index of its election. */
  final int election;

  final Operation.Campaign campaign;
  final CandidacySettings settings;

  /**
   * The metadata that the user set last; empty once an update has failed or may have been undone.
   */
  Optional<Bytes> metadata;

  /** The call that last updated the metadata; 0 if none has. */
  long updateCall;

  /** Whether the user has closed it. */
  boolean closed;

  boolean wasGranted;

  /** Whether the work of its latest leadership has returned. */
  boolean hasReturned;

  Candidacy(long id, int election, Operation.Campaign campaign, CandidacySettings settings) {
    this.id = id;
    this.election = election;
    this.campaign = campaign;
    this.settings = settings;
    metadata = Optional.of(campaign.metadata());
  }

  CandidateName name() {
    return campaign.candidate();
  }

  @Override
  public String toString() {
    return "candidacy " + id + " (" + name() + " in " + campaign.election() + ")";
  }
}
