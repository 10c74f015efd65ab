package dev.incumbent.lab.simulation.outsider;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The requests of a session that leads nothing. None of them may change a leadership. */
final class BadRequests {
  /** No client creates this election. */
  static final ElectionName ABSENT = new ElectionName("absent");

  private BadRequests() {}

  /**
   * @param token that of the election's current or last leadership
   */
  static Operation choose(SeededRandom random, ElectionName election, FencingToken token) {
    return switch (random.index(10)) {
      case 0 -> new Operation.Release(election, token, EndReason.RESIGNED, Optional.empty());
      case 1 -> new Operation.Abandon(election, token);
      case 2 -> new Operation.ReportPromoted(election, token);
      case 3 -> new Operation.RecordRun(election, token, 1);
      case 4 -> new Operation.RaiseFloor(election, token, token.value() + 1, "a fence");
      case 5 -> new Operation.RaiseFloor(election, token, token.value() - 1, "a fence");
      case 6 ->
          new Operation.Put(
              ABSENT, token, new GrantId(1, 1), "key", Bytes.EMPTY, OptionalLong.empty());
      case 7 -> campaign(election, List.of("fence", "fence"), "host");
      case 8 -> campaign(election, List.of(""), "host");
      default -> campaign(election, List.of(), "two\nlines");
    };
  }

  /** Releasing or abandoning a leadership that has ended is accepted, and does nothing (S-5). */
  static boolean mustFail(Operation operation) {
    return !(operation instanceof Operation.Release || operation instanceof Operation.Abandon);
  }

  static Operation.Campaign campaign(
      ElectionName election, List<String> fences, String incarnation) {
    return new Operation.Campaign(
        election,
        new CandidateName("outsider"),
        0,
        Revocation.AFTER_LEASE,
        fences,
        incarnation,
        Bytes.EMPTY,
        false,
        0);
  }
}
