package dev.incumbent.gameday;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The leader's processes, found once before anything is done to them. */
final class LeaderProcesses {
  private @Nullable CandidateProcesses candidate;

  /** Finds them; the check fails if they cannot be told for sure, or not be signalled. */
  Precondition find(InitialState initial) {
    return Precondition.of("incarnation", () -> describe(initial));
  }

  private String describe(InitialState initial) {
    if (initial.view().holder().isEmpty()) {
      throw new GameDayRefusedException("the election has no leader");
    }
    CandidateProcesses found = CandidateProcesses.require(initial.holder().incarnation());
    ProcessStopper.requireRights(found.parts().all());
    candidate = found;
    return initial.holder().incarnation() + " is " + words(found.parts());
  }

  CandidateProcesses candidate() {
    if (candidate == null) {
      throw new IllegalStateException("the preconditions have not been checked");
    }
    return candidate;
  }

  /** What it consists of now, for people. */
  static String words(CandidateProcesses.Parts parts) {
    return "process "
        + parts.main().pid()
        + named(parts.helpers(), ", its children ")
        + named(parts.work(), ", their work ");
  }

  private static String named(List<ProcessEntry> entries, String what) {
    return entries.isEmpty() ? "" : what + ProcessStopper.ids(entries);
  }
}
