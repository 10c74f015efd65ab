package dev.incumbent.fencing;

import dev.incumbent.election.CandidateName;
import dev.incumbent.session.SessionId;
import java.util.Optional;

/**
 * A former leadership of the election whose work may not have returned. The new leader fences it
 * before starting its own work (S-4).
 *
 * @param session the session that it was granted to
 * @param candidate the candidate's name, for display only; fencing uses the other fields
 * @param incarnation the text form of the {@link Incarnation} that it was granted to
 */
public record Predecessor(
    FencingToken token,
    GrantId grant,
    SessionId session,
    CandidateName candidate,
    String incarnation) {
  /** Returns the predecessor's process, or empty if its incarnation is not in the standard form. */
  public Optional<Incarnation> process() {
    return Incarnation.find(incarnation);
  }

  @Override
  public String toString() {
    return "'" + candidate + "' (" + incarnation + ") with token " + token;
  }
}
